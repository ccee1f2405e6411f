#!/bin/sh
# Releases an address: ip_down ADDRESS[/PREFIX] CONFIG_JSON
#
#   ip_down.sh 10.0.0.50 '{"interface": "eth0"}'
#
# Exit 0: the address is not on the interface, with any prefix. Otherwise one line says why. A missing address is success.
# Copy this file and change `main`. It needs only iproute2. Other hosts also need lib/ifconfig.sh.
set -uf
program=ip_down

main() {
	if find_interface; then
		list_here || is_nowhere || cannot_list "$json"
		if [ -n "$held" ]; then
			reset_clients
			for each in $held; do
				remove "$each" || is_gone "$each" || refused "remove $address/$each from $interface"
			done
		else # A long list may skip an address while others are removed. Usually it is really missing.
			remove "$single" || [ "$prefix" = "$single" ] || remove "$prefix"
		fi
		for_each route del not_removed
	else
		is_nowhere || cannot_list "$json"
	fi
	for_each rule del not_removed
}

not_removed() {
	case $problem in *'No such'* | *'Cannot find device'*) ;; *) warn "cannot remove $1: $problem" ;; esac
}

is_gone() {
	list_here || is_nowhere || return 1
	case "$held " in *" $1 "*) return 1 ;; esac
}

# A missing interface may have a new name, with the address still on it. Then the script ends. Fails if `ip` cannot tell.
is_nowhere() {
	list addr show to "$address" || return 1
	[ -n "$held" ] || return 0
	json=${json%%'"prefixlen":'*} && json=${json##*'"ifname":"'}
	still_on "${json%%\"*}"
}

still_on() {
	fail "cannot look at the interface \"$interface\"$of_system, and $address is on $1: remove it there by hand"
}

# Resets TCP connections, so that clients notice at once. Their packets are dropped first, or they would connect here again.
# That begins the outage, so an address without connections is spared.
reset_clients() {
	case $family in 4) source=$address header=ip ;; *) source="[$address]" header=ip6 ;; esac
	trap 'late=yes' USR1
	for _ in 1 2 3 4; do # One more than the steps, because a tick may come between two.
		{ sleep 0.1 || sleep 1; } && kill -USR1 $$ || exit
	done </dev/null >/dev/null 2>&1 &
	clock=$!
	if briefly has_connections || [ -n "$late" ]; then
		drop_incoming
		briefly ss -H -t -K src "$source"
	fi
	kill "$clock" 2>/dev/null
}

# Waits for a step until the next tick. It may hang on a lock of the kernel or on a disk, which must not keep the address here.
briefly() {
	late=
	"$@" </dev/null >/dev/null 2>&1 &
	wait $! && return 0
	[ -z "$late" ] || kill -KILL $! 2>/dev/null
	return 1
}

# Connections that have just ended count, too, because more of them may come.
has_connections() { ss -H -t -n state connected src "$source" | read -r _; }

# The drop has no effect once the address is gone. If this script is killed, the kernel lifts it after two seconds.
drop_incoming() {
	table=flip_release_$$
	trap 'remove_tables </dev/null >/dev/null 2>&1 &' EXIT # The next owner waits for the end of this script.
	trap 'exit 143' TERM
	trap 'exit 130' INT
	briefly nft "add table inet $table
		add set inet $table leaving { typeof $header daddr; flags timeout; }
		add element inet $table leaving { $address timeout 2s }
		add chain inet $table incoming { type filter hook input priority -300; }
		add rule inet $table incoming $header daddr @leaving drop"
}

# Removes the table of this script, and those of scripts that were killed.
remove_tables() {
	nft delete table inet "$table"
	nft list tables inet | while read -r _ _ table; do
		case $table in flip_release_*) [ -d "/proc/${table##*_}" ] || nft delete table inet "$table" ;; esac
	done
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
