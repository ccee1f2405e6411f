#!/bin/sh
# Acquires an address: ip_up ADDRESS[/PREFIX] CONFIG_JSON
#
# The config names the interface, and may name a prefix. The variables FLIP_CONFIG_interface and FLIP_CONFIG_prefix win.
# A second run changes nothing. The address is announced in the background, so that no takeover waits for that.
# Exit 0: the address is on the interface, with one prefix. Otherwise one line says what is wrong.
set -u

program=ip_up
case $0 in
*/*) here=${0%/*} ;;
*) here=. ;;
esac
[ -r "$here/lib/addresses.sh" ] || {
	echo "$program: cannot read $here/lib/addresses.sh: keep the folder lib beside this script" >&2
	exit 1
}
# shellcheck source-path=SCRIPTDIR source=lib/addresses.sh
. "$here/lib/addresses.sh"
# shellcheck source-path=SCRIPTDIR source=lib/announce.sh
. "$here/lib/announce.sh"

# Leaves the subnet of an IPv4 address to another address of this host, if there is one: sets $prefix to 32. Otherwise the
# host's own connections may come from the address that moves, after a restart of the network. What flip brings is marked as
# `deprecated`, and does not count, because it may leave. Starts one process.
leave_subnet() {
	json=$(ip -j -4 addr show dev "$interface" to "$address/$prefix" -deprecated 2>&1) || return 0
	case $json in
	*"\"local\":\"$address\""*) return 0 ;; # Somebody set it by hand, and others may rely on its subnet.
	esac
	read_held
	for other in $held; do
		[ "$other" -gt "$prefix" ] || prefix=$single
	done
}

# The usual case, with one process. Fails if the address has another prefix there, or if the kernel marks it unusable.
take_at_once() {
	is_plain_name || return 1
	json=$(
		ip -j "-$family" -batch - 2>&1 <<-END
			addr show dev $interface to $address
			addr replace $address/$prefix dev $interface $how
		END
	) || return 1
	read_held
	! is_unusable || return 1
	for other in $held; do
		[ "$other" = "$prefix" ] || return 1
	done
}

# Whether duplicate address detection failed, or still runs. Replacing such an address does not make it usable.
is_unusable() {
	case $json in
	*'"dadfailed"'* | *'"tentative"'*) ;;
	*) return 1 ;;
	esac
}

# The slow way, step by step: removes other prefixes first, and reports what fails.
take() {
	stale=
	! is_unusable || stale=yes
	for other in $held; do
		if [ "$other" != "$prefix" ] || [ -n "$stale" ]; then
			delete_prefix "$other"
		fi
	done
	# shellcheck disable=SC2086 # Two words.
	problem=$(ip "-$family" addr replace "$address/$prefix" dev "$interface" $how 2>&1) || {
		linux_has "$interface" || no_interface
		fail "cannot add $address/$prefix to $interface: $problem$(advice "$problem")"
	}
}

# Adds noprefixroute, scope and label to $how.
add_options() {
	setting noprefixroute
	[ "$value" != true ] || how="noprefixroute $how"
	[ "$family" = 4 ] || return 0
	for option in scope label; do
		setting $option
		case $value in
		*[!0-9A-Za-z_.:-]*) fail "\"$value\" is no $option: correct it in the config$of_system" ;;
		?*)
			# Programs take the first part of a label for an interface. The kernel loads a module for an unknown one.
			[ "$option" != label ] || value=$(printf %.15s "$interface:${value##*:}")
			how="$option $value $how"
			;;
		esac
	done
}

[ $# -ge 1 ] || fail "usage: ip_up ADDRESS[/PREFIX] CONFIG_JSON"
config=${2-}
read_datum "$1"
read_interface
find_tool
# An IPv6 address that is never preferred is not the source of the host's own connections, which would break when it moves.
setting source
is_source=$value
how='preferred_lft 0'
[ "$is_source" != true ] || how=
# No takeover can wait for duplicate address detection: the quorum has decided.
[ "$family" = 4 ] || how="nodad $how"

if [ $tool = ip ]; then
	[ "$interface" != lo0 ] || linux_has lo0 || interface=lo
	linux_has "$interface" || is_other_name || no_interface
	add_options
	announce_when_there
	[ "$family" = 6 ] || [ "$prefix" = $single ] || [ "$is_source" = true ] || leave_subnet
	take_at_once || if held_prefixes; then take; else no_json; fi
	change_routes prepend
	change_rules add
fi

if [ $tool = ifconfig ]; then
	# shellcheck source-path=SCRIPTDIR source=lib/ifconfig.sh
	. "$here/lib/ifconfig.sh"
	ifconfig_up
fi

[ -n "$announced" ] || announce
