# shellcheck shell=sh
# Functions of ip_up and ip_down: they read the datum and the interface, and list and remove addresses with `ip`.
#
# A takeover waits for each process. So a function starts none unless its comment says so, and leaves its result in a
# variable: $(...) would cost a fork.

# Words of users are not patterns for file names.
set -f

# Prints one line that says what is wrong, where, and what to do. Then the script ends with 1.
fail() {
	printf '%s: %s\n' "$program" "$*" >&2
	exit 1
}

of_system=${FLIP_SYSTEM:+" of system \"$FLIP_SYSTEM\""}

# Sets $value: the value of the key $1, from FLIP_CONFIG_<key>, else from the JSON in $config. The JSON is for people who run
# the script by hand. Only strings and numbers are found in it, and nothing else is needed.
setting() {
	eval "value=\${FLIP_CONFIG_$1-}"
	[ -z "$value" ] || return 0
	rest=$config
	while :; do
		case $rest in
		*"\"$1\""*) rest=${rest#*"\"$1\""} ;;
		*) return 0 ;;
		esac
		rest=${rest#"${rest%%[![:space:]]*}"}
		case $rest in
		:*) break ;;
		esac
	done
	rest=${rest#:}
	rest=${rest#"${rest%%[![:space:]]*}"}
	case $rest in
	'"'*)
		value=${rest#\"}
		value=${value%%\"*}
		;;
	*) value=${rest%%[!0-9A-Za-z.:_-]*} ;;
	esac
}

# Sets $family, $address and $prefix from the datum $1. The default prefix, 32 or 128, means one address.
read_datum() {
	address=${1%%/*}
	case $1 in
	*/*)
		prefix=${1#*/}
		[ -n "$prefix" ] || prefix=/
		;;
	*)
		setting prefix
		prefix=$value
		;;
	esac
	case $address in
	*:*)
		family=6
		single=128
		case $address in
		*.*) ! is_ipv4 "${address##*:}" || read_dotted_tail "$1" ;;
		esac
		is_ipv6 "$address"
		;;
	*)
		family=4
		single=32
		is_ipv4 "$address"
		;;
	esac || fail "\"$1\" is not an IPv4 or IPv6 address: correct it in the system's \"data\""
	[ -n "$prefix" ] || prefix=$single
	case $prefix in
	*[!0-9]* | ????* | 0*) false ;;
	*) [ "$prefix" -le $single ] ;;
	esac || fail "\"$prefix\" is not a prefix of the address $address: it must be 1 to $single, in \"data\" or as \"prefix\" in the config"
}

# Rewrites $address, an IPv6 address that ends like an IPv4 address (RFC 4291, section 2.2), with hexadecimal groups only.
# $1 is the datum. Forks once.
read_dotted_tail() {
	case ${address%:*} in
	::[Ff][Ff][Ff][Ff]) fail "\"$1\" is an IPv4 address written as IPv6: write ${address##*:} in the system's \"data\"" ;;
	esac
	IFS=.
	# shellcheck disable=SC2086 # Split on purpose.
	set -- ${address##*:}
	unset IFS
	address=${address%:*}:$(printf '%x:%x' $(($1 * 256 + $2)) $(($3 * 256 + $4)))
}

is_ipv4() {
	case $1 in
	*[!0-9.]* | .* | *. | *..*) return 1 ;;
	esac
	IFS=.
	# shellcheck disable=SC2086 # Split on purpose.
	set -- $1
	unset IFS
	[ $# -eq 4 ] || return 1
	for part; do
		case $part in
		????* | 0?*) return 1 ;;
		esac
		[ "$part" -le 255 ] || return 1
	done
}

is_ipv6() {
	most=8
	case $1 in
	*[!0-9A-Fa-f:]* | *:::* | *::*::* | :[!:]* | *[!:]:) return 1 ;;
	*::*) most=7 ;;
	esac
	IFS=:
	# shellcheck disable=SC2086 # Split on purpose.
	set -- $1
	unset IFS
	groups=0
	for part; do
		case $part in
		?????*) return 1 ;;
		?*) groups=$((groups + 1)) ;;
		esac
	done
	[ $groups -le $most ] && { [ $most -eq 7 ] || [ $groups -eq 8 ]; }
}

# Sets $interface from the config. Later, `lo0`, the loopback of BSD and illumos, becomes `lo` where there is no lo0.
read_interface() {
	setting interface
	interface=$value
	case $interface in
	'') fail "no interface is given: add \"interface\" to the config$of_system" ;;
	-* | */* | *[[:space:]]* | . | .. | all | default | ????????????????*)
		fail "\"$interface\" cannot be an interface: correct \"interface\" in the config$of_system"
		;;
	esac
}

# Whether $interface is an alternative name of an interface. Then sets $interface to the main name. Starts two processes.
is_other_name() {
	# For an unknown name, `dev` makes the kernel load a module of that name.
	case $(ip -o link show 2>/dev/null && echo .) in
	*" altname $interface"[\\[:space:]]*) ;;
	*) return 1 ;;
	esac
	json=$(ip -j link show dev "$interface" 2>/dev/null) || return 1
	case $json in
	*'"ifname":"'*) ;;
	*) return 1 ;;
	esac
	interface=${json#*'"ifname":"'}
	interface=${interface%%\"*}
}

no_interface() {
	fail "this host has no interface \"$interface\": correct \"interface\" in the config$of_system (or for this server alone, in servers.${FLIP_SERVER:-ID}.config)"
}

# Whether the interface $1 exists in this network namespace. /sys may show another namespace. Starts a process only where
# /proc/sys is hidden.
linux_has() {
	if [ -d /proc/sys/net/ipv4/conf/lo ]; then
		[ -d "/proc/sys/net/ipv4/conf/$1" ]
	else
		ip -j link show dev "$1" >/dev/null 2>&1
	fi
}

# Sets $tool: `ip`, else `ifconfig`. The PATH of users often lacks sbin.
find_tool() {
	command -v ip >/dev/null || command -v ifconfig >/dev/null || PATH=$PATH:/usr/sbin:/sbin:/usr/local/sbin
	if command -v ip >/dev/null && [ -d /proc/self ]; then
		tool=ip
	elif command -v ifconfig >/dev/null; then
		tool=ifconfig
	else
		fail "this host has neither ip nor ifconfig: install iproute2"
	fi
}

# Sets $held: the prefixes with which the address is on the interface now, and $json: the output of `ip`. Starts one process.
# `to` compares addresses and not text, so 2001:db8::1 and 2001:DB8:0::1 are the same. It lists our address only.
held_prefixes() {
	held=
	json=$(ip -j "-$family" addr show dev "$interface" to "$address" 2>&1) || return 1
	read_held
}

# Sets $held: the prefixes in $json.
read_held() {
	held=
	rest=$json
	while :; do
		case $rest in
		*'"prefixlen":'*) rest=${rest#*'"prefixlen":'} ;;
		*) return 0 ;;
		esac
		rest=${rest#"${rest%%[![:space:]]*}"}
		held="$held ${rest%%[!0-9]*}"
	done
}

# Whether `ip -batch`, which knows quotes and comments, reads the name of the interface as one word.
is_plain_name() {
	case $interface in
	*[!0-9A-Za-z_.:@-]*) return 1 ;;
	esac
}

# Whether no interface of this host has the address. For the case that $interface is missing: it may have a new name, with
# the address still on it. Fails if `ip` cannot tell. Starts one process.
is_nowhere() {
	held=
	json=$(ip -j "-$family" addr show to "$address" 2>&1) || return 1
	read_held
	[ -n "$held" ] || return 0
	where=${json%%'"prefixlen":'*}
	where=${where##*'"ifname":"'}
	still_on "${where%%\"*}"
}

# Fails because the address is on the interface $1. That may be $interface under a new name, or an unrelated interface.
still_on() {
	fail "cannot look at the interface \"$interface\"$of_system, and $address is on $1: remove it there by hand"
}

# Changes to ifconfig if this `ip` cannot print JSON, like that of BusyBox. Any other failure of `ip` ends the script:
# ifconfig does not list all addresses that `ip` added.
no_json() {
	case $json in
	*BusyBox* | *' is unknown'* | *'invalid option'* | *'unrecognized option'*) ;;
	*) fail "cannot list the addresses of $interface: \"ip -j\" said: $json" ;;
	esac
	command -v ifconfig >/dev/null ||
		fail "cannot list the addresses of $interface: \"ip -j\" said: $json; install iproute2"
	tool=ifconfig
}

# Removes the address with the prefix $1 from the interface. Succeeds also if it has gone meanwhile.
delete_prefix() {
	warning=
	[ "$family" = 6 ] || [ "$1" = 32 ] || keep_secondaries
	problem=$(ip "-$family" addr del "$address/$1" dev "$interface" 2>&1) && {
		tell_warning
		return 0
	}
	held_prefixes || is_nowhere || held=" $1"
	case "$held " in
	*" $1 "*) fail "cannot remove $address/$1 from $interface: $problem$(advice "$problem")" ;;
	esac
}

# Adds (`prepend`) or removes (`del`) the routes that come with an IPv4 address. They name it as their source, so no other
# address needs them. The kernel removes those of the main table by itself. Starts one process for each.
change_routes() {
	[ "$family" = 4 ] || return 0
	setting routes
	routes=$value
	while [ -n "$routes" ]; do
		route=${routes%%,*}
		routes=${routes#"$route"}
		routes=${routes#,}
		is_route "$route" || {
			[ "$1" = del ] || fail "\"$route\" is not a route: correct \"routes\" in the config$of_system"
			continue # It was never added.
		}
		# shellcheck disable=SC2086 # Several words.
		problem=$(ip -4 route "$1" $route dev "$interface" src "$address" 2>&1) || case $1:$problem in
		prepend:*'File exists'* | del:*'No such process'* | del:*'Cannot find device'*) ;;
		del:*) printf '%s: cannot remove the route "%s" of %s: %s\n' "$program" "$route" "$address" "$problem" >&2 ;;
		*) fail "cannot add the route \"$route\" of $address to $interface: $problem$(advice "$problem")" ;;
		esac
	done
}

# Adds (`add`) or removes (`del`) the policy rules that come with an IPv4 address. Starts one process for each.
change_rules() {
	[ "$family" = 4 ] || return 0
	setting rules
	rules=$value
	while [ -n "$rules" ]; do
		rule=${rules%%,*}
		rules=${rules#"$rule"}
		rules=${rules#,}
		case $rule in
		*from* | *to*) ;;
		*) rule="from $address $rule" ;;
		esac
		problem='it has an unknown word'
		# shellcheck disable=SC2086 # Several words. A priority among them wins.
		{ is_route "$rule" && problem=$(ip -4 rule "$1" priority 1000 $rule 2>&1); } || case $1:$problem in
		add:*'File exists'* | del:*'No such file'*) ;;
		del:*) printf '%s: cannot remove the rule "%s": %s\n' "$program" "$rule" "$problem" >&2 ;;
		*) fail "cannot add the rule \"$rule\": $problem$(advice "$problem")" ;;
		esac
	done
}

# Whether $1 has only words that the driver knows, too. With others, `ip` would load a program into the kernel.
is_route() {
	for word in $1; do
		case $word in
		default | via | table | metric | onlink | from | to | priority) ;;
		*[!0-9./]*) return 1 ;;
		esac
	done
}

# Keeps the other addresses of the subnet. Otherwise the kernel removes them together with the first one.
keep_secondaries() {
	for place in all "$interface"; do
		kept=0
		read -r kept <"/proc/sys/net/ipv4/conf/$place/promote_secondaries" || kept=0
		[ "$kept" = 0 ] || return 0
	done 2>/dev/null
	{ echo 1 >"/proc/sys/net/ipv4/conf/$interface/promote_secondaries"; } 2>/dev/null ||
		warning="other addresses of the subnet of $address may have left $interface with it: set net.ipv4.conf.$interface.promote_secondaries to 1"
}

tell_warning() {
	[ -z "$warning" ] || printf '%s: %s\n' "$program" "$warning" >&2
}

# Prints what to do about an error of the kernel, if that is known.
advice() {
	case $1 in
	*'not permitted'* | *ermission*)
		printf '; run the agent as root'
		[ "${system:-Linux}" != Linux ] || printf ' or give it CAP_NET_ADMIN'
		;;
	esac
}
