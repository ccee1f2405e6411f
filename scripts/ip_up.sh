#!/bin/sh
# Acquires an address: ip_up ADDRESS[/PREFIX] CONFIG_JSON
#
#   ip_up.sh 10.0.0.50 '{"interface": "eth0"}'
#
# Exit 0: the address is on the interface, with one prefix. Otherwise one line says what is wrong. A second run changes nothing.
# Copy this file and change `main`. It needs only iproute2. Other hosts also need lib/ifconfig.sh.
set -uf
program=ip_up

main() {
	find_interface || no_interface
	choose_options
	add_at_once || add_step_by_step
	for_each route prepend not_added
	for_each rule add not_added
	announce
}

no_interface() {
	fail "this host has no interface \"$interface\": correct \"interface\" in the config$of_system (or for this server alone, in servers.${FLIP_SERVER:-ID}.config)"
}

not_added() {
	case $problem in
	*'File exists'*) ;;
	*'invalid gateway'* | *'is unreachable'* | *'Cannot find device'* | *' not up'* | *' is down'*) # Otherwise no server might hold the address.
		warn "cannot add $1 to $interface: $problem; the address is held without it"
		;;
	*) refused "add $1 to $interface" ;;
	esac
}

# Sets $options for `ip addr`.
choose_options() {
	options=
	setting source
	[ "$value" = true ] || avoid_being_source
	setting noprefixroute
	[ "$value" != true ] || options="noprefixroute $options"
	[ "$family" = 4 ] || options="nodad $options" # No takeover can wait for that test: the quorum has decided.
	[ "$family" = 6 ] || for option in scope label; do
		setting $option
		case $option:$value in
		*[!0-9A-Za-z_.:-]*) fail "\"$value\" is no $option: correct it in the config$of_system" ;;
		scope:?*) options="scope $value $options" ;;
		label:?*) options="label $(printf %.15s "$interface:${value##*:}") $options" ;; # Programs take it for an interface.
		esac
	done
}

# The host's own connections must not come from an address that moves. IPv6 avoids a deprecated one. If an address that
# stays has the subnet, this one gets /32 or /128, so that dnsmasq does not announce the subnet as deprecated either.
avoid_being_source() {
	options='preferred_lft 0'
	case $address in [Ff][Ee][89ABab]?:*) return 0 ;; esac # Each link has a link-local subnet of its own.
	[ "$prefix" != "$single" ] && list addr show dev "$interface" to "$address/$prefix" -deprecated || return 0
	case $json in *"\"local\":\"$address\""*) return 0 ;; esac # It was set by hand, and others may rely on its subnet.
	for other in $held; do
		[ "$other" -gt "$prefix" ] || prefix=$single
	done
}

# The usual case, with one process. Fails if the address was there before.
add_at_once() {
	case $interface in *[!0-9A-Za-z_.:@-]*) return 1 ;; esac # A batch knows quotes and comments.
	list -batch - <<-END && [ -z "$held" ]
		addr show dev $interface to $address
		addr replace $address/$prefix dev $interface $options
	END
}

# First removes the address where it has another prefix, or is unusable.
add_step_by_step() {
	list_here || cannot_list "$json"
	for other in $held; do
		case $other:$json in *'"dadfailed"'* | *'"tentative"'*) ;; "$prefix":*) continue ;; esac
		remove "$other" || refused "remove $address/$other from $interface"
	done
	# shellcheck disable=SC2086 # Several words.
	problem=$(ip "-$family" addr replace "$address/$prefix" dev "$interface" $options 2>&1) ||
		refused "add $address/$prefix to $interface"
}

# Tells the neighbours five times in three seconds, in the background. An agent that sets FLIP_ANNOUNCED does that itself,
# and so do the kernels of other systems.
announce() {
	known=${FLIP_DATUM-$address} # A wrapper may add further addresses, which the agent does not know.
	[ -z "${FLIP_ANNOUNCED-}" ] || [ "${known%%[%/]*}" != "$address" ] || return 0
	[ "$interface" != lo ] && [ "$system" = Linux ] || return 0
	silent="nothing here can announce $address on $interface, so neighbours may take minutes to find it"
	case $family in 4) tool=arping package=iputils-arping ;; *) tool=ndptool package=libndp-tools ;; esac
	forwards=0 && read -r forwards 2>/dev/null <"/proc/sys/net/ipv6/conf/$interface/forwarding"
	if ! command -v $tool >/dev/null; then
		warn "$silent: install $package"
	elif [ "$family" = 6 ] && [ "$forwards" != 0 ]; then
		warn "$silent: ndptool would tell them that this host is no router"
	else
		for pause in 0 0.3 0.6 1 1.1; do
			sleep $pause
			! list_here || [ -n "$held" ] || exit
			error=$(announce_once 2>&1) || logger -t flip "cannot announce $address on $interface: $error" &
		done </dev/null >/dev/null 2>&1 &
	fi
}

# Some routers believe only a request of ARP, and some only a reply.
announce_once() {
	if [ "$family" = 6 ]; then
		ndptool -t na -U -i "$interface" -T "$address" send
	elif case $(arping -h 2>&1) in *Habets*) ;; *) false ;; esac then # This arping fails when nobody answers.
		arping -U -c 1 -i "$interface" -S "$address" "$address" &
		arping -U -P -c 1 -i "$interface" -S "$address" "$address" || :
	else
		arping -A -c 1 -w 1 -I "$interface" -s "$address" "$address" 2>/dev/null &
		arping -U -c 1 -w 1 -I "$interface" -s "$address" "$address"
	fi
}

# ---- This part is the same in ip_up and ip_down, so that each works as a single file.
# A takeover waits for each process. So functions leave their results in variables: $(...) would cost a fork.

warn() { printf '%s: %s\n' "$program" "$*" >&2; }

fail() {
	warn "$@"
	exit 1
}

# Fails because the step $1 printed $problem.
refused() {
	case $system:$problem in
	Linux:*'not permitted'*) problem="$problem; run the agent as root or give it CAP_NET_ADMIN" ;;
	*'not permitted'* | *ermission*) problem="$problem; run the agent as root" ;;
	esac
	fail "cannot $1: $problem"
}

# Sets $value from the agent's FLIP_CONFIG_$1. For a run by hand, finds a string or a number in the JSON.
setting() {
	eval "value=\${FLIP_CONFIG_$1-}"
	[ -z "$value" ] || return 0
	case $config in
	*"\"$1\""[:[:space:]]*) value=${config#*"\"$1\""[:[:space:]]} ;;
	esac
	value=${value#"${value%%[!:[:space:]]*}"}
	case $value in
	\"*) value=${value#\"} && value=${value%%\"*} ;;
	*) value=${value%%[!0-9a-z.-]*} ;;
	esac
}

# Whether $interface exists, and sets it to its main name. lo0 is the loopback of BSD. `ip link show dev NAME` is no test:
# for an unknown name, the kernel loads a module of that name.
find_interface() {
	[ ! -d "/proc/sys/net/ipv4/conf/$interface" ] || return 0
	links="$(ip -o link show 2>&1) " || cannot_list "$links"
	case $links in
	*": $interface"[:@]*) ;;
	*" altname $interface"[\\[:space:]]*)
		json=$(ip -j link show dev "$interface" 2>&1) || cannot_list "$json"
		json=${json#*'"ifname":"'} && interface=${json%%\"*}
		;;
	*) [ "$interface" = lo0 ] && interface=lo ;;
	esac
}

# Runs `ip -j "$@"`. Sets $json to its output, and $held to the prefixes in it.
list() {
	json=$(ip -j "-$family" "$@" 2>&1) || return 1
	held='' rest=$json
	while case $rest in *'"prefixlen":'*) ;; *) false ;; esac do
		rest=${rest#*'"prefixlen":'} && rest=${rest# }
		held="$held ${rest%%[!0-9]*}"
	done
}

list_here() { list addr show dev "$interface" to "$address"; }

# Ends the script after `ip` printed the error $1. Only an `ip` without JSON is a reason for ifconfig, which lists less.
cannot_list() {
	problem="cannot list the addresses of $interface: \"ip -j\" said: ${1% }"
	case $1 in
	*'prefix is expected'*) fail "$no_address" ;;
	*BusyBox* | *' is unknown'* | *'invalid option'* | *'unrecognized option'*) use_ifconfig "$problem; install iproute2" ;;
	*) fail "$problem" ;;
	esac
}

# Leaves all the rest to lib/ifconfig.sh. Fails with $1 if there is no ifconfig.
use_ifconfig() {
	command -v ifconfig >/dev/null || fail "$1"
	case $0 in */*) library=${0%/*}/lib/ifconfig.sh ;; *) library=./lib/ifconfig.sh ;; esac
	[ -r "$library" ] || fail "cannot read $library, which a host without iproute2 needs: copy it from flip's scripts"
	# shellcheck source-path=SCRIPTDIR source=lib/ifconfig.sh
	. "$library"
	exit
}

# Runs the command after the prefix $1, which removes the address. Keeps the other addresses of its subnet: by default the
# kernel removes them together with the first one.
remove_with() {
	promoted=1
	[ "$family" = 6 ] || [ "$1" = 32 ] || for place in all "$interface"; do
		switch=/proc/sys/net/ipv4/conf/$place/promote_secondaries
		promoted=0 && read -r promoted <"$switch"
		[ "$promoted" = 0 ] || break
	done 2>/dev/null
	[ "$promoted" != 0 ] || { echo 1 >"$switch" && promoted=1; } 2>/dev/null
	shift
	problem=$("$@" 2>&1) || return 1
	[ "$promoted" != 0 ] ||
		warn "other addresses of the subnet of $address may have left $interface with it: set net.ipv4.conf.$interface.promote_secondaries to 1"
}

remove() { remove_with "$1" ip "-$family" addr del "$address/$1" dev "$interface"; }

has_interface() {
	case "$(ip -o link show 2>&1) " in *": $1"[:@]* | *" altname $1"[\\[:space:]]*) ;; *) false ;; esac
}

# Runs `ip $1 $2 $words`. If the gateway of the route $entry is not on our interface, the kernel chooses another.
# shellcheck disable=SC2086 # Several words.
apply() {
	problem=$(ip -4 "$1" "$2" $words 2>&1) || case $1:$problem in
	route:*'invalid gateway'* | route:*unreachable* | route:*'No such process'*)
		problem=$(ip -4 route "$2" src "$address" $entry 2>&1)
		;;
	*) false ;;
	esac
}

# Runs `ip $1 $2` for each route or rule of an IPv4 address, and calls $3 after an error.
for_each() {
	setting "$1s"
	while [ "$family" = 4 ] && [ -n "$value" ]; do
		entry=${value%%,*} && value=${value#"$entry"} && value=${value#,}
		problem='' previous=''
		for word in $entry; do # With other words, `ip` would load a program into the kernel.
			if [ "$previous" = dev ]; then
				previous=
				has_interface "$word" || problem="Cannot find device \"$word\""
				continue
			fi
			previous=$word
			case $word in
			default | via | dev | table | metric | onlink | from | to | priority) ;;
			*[!0-9./]*) problem="\"$word\" is unknown: correct \"$1s\" in the config$of_system" ;;
			esac
		done
		case $1:$entry in
		route:*' dev '*) words="src $address $entry" ;;
		route:*) words="$entry dev $interface src $address" ;;
		*from* | *to*) words="priority 1000 $entry" ;;
		*) words="priority 1000 from $address $entry" ;;
		esac
		{ [ -z "$problem" ] && apply "$1" "$2"; } || "$3" "the $1 \"$entry\" of $address"
	done
}

[ $# -ge 1 ] || fail "usage: $program ADDRESS[/PREFIX] CONFIG_JSON"
address=${1%%/*} config=${2-} system=Linux of_system=${FLIP_SYSTEM:+" of system \"$FLIP_SYSTEM\""}
no_address="\"$1\" is not an IPv4 or IPv6 address: correct it in the system's \"data\""
zone=
case $address in [Ff][Ee][89ABab]?:*%?*) zone=${address#*%} address=${address%%"%"*} ;; esac # As in fe80::1%eth1.
case .$address. in # Refuses what `ip` would read as another address. It finds the other mistakes itself.
*[!0-9A-Fa-f:.]*) fail "$no_address" ;;
.::[Ff][Ff][Ff][Ff]:*.*.) fail "\"$1\" is an IPv4 address written as IPv6: write ${address##*:} in the system's \"data\"" ;;
*:*) family=6 single=128 ;;
*[!0-9.]* | *..* | *.0[0-9]*) fail "$no_address" ;;
.*.*.*.*.) family=4 single=32 ;;
*) fail "$no_address" ;;
esac
setting prefix
case $1 in */*) prefix=${1#*/} ;; *) prefix=${value:-$single} ;; esac
case $prefix in '' | *[!0-9]* | ????* | 0*) false ;; *) [ "$prefix" -le "$single" ] ;; esac ||
	fail "\"$prefix\" is not a prefix of the address $address: it must be 1 to $single, in \"data\" or as \"prefix\" in the config"
setting interface
value=${zone:-$value}
case $value in
'') fail "no interface is given: add \"interface\" to the config$of_system" ;;
-* | */* | *[[:space:]]* | . | .. | all | default | ????????????????*)
	fail "\"$value\" cannot be an interface: correct \"interface\" in the config$of_system"
	;;
esac
interface=$value
command -v ip >/dev/null || command -v ifconfig >/dev/null || PATH=$PATH:/usr/sbin:/sbin:/usr/local/sbin
{ command -v ip >/dev/null && [ -d /proc/self ]; } || use_ifconfig "this host has neither ip nor ifconfig: install iproute2"
main
