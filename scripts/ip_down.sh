#!/bin/sh
# Releases an address: ip_down ADDRESS[/PREFIX] CONFIG_JSON
#
# 1. Drops incoming packets and resets connections, so that clients notice at once. This has a few tenths of a second.
# 2. Removes the address from the interface, whatever its prefix.
# A missing address is success. So is a missing interface, if no other interface of this host has the address.
# Exit 0: the address is not on the interface. Otherwise one line says why.
set -u

program=ip_down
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

# Runs a step that only helps clients, and stops waiting for it at the next tick of the clock. A step may hang on a lock of
# the kernel or on a disk. That must not keep the address here.
be_brief() {
	struck=
	"$@" </dev/null >/dev/null 2>&1 &
	step=$!
	wait "$step" && return 0
	[ -z "$struck" ] || kill -KILL "$step" 2>/dev/null
	return 1
}

# Ticks three times, each tenth of a second. One tick is not enough, because it may come between two steps.
start_clock() {
	trap 'struck=yes' USR1
	for _ in 1 2 3; do
		sleep 0.1 || sleep 1 || exit # Some systems know whole seconds only.
		kill -USR1 $$ || exit
	done </dev/null >/dev/null 2>&1 &
	clock=$!
}

stop_clock() {
	kill "$clock" 2>/dev/null || :
}

# Drops incoming packets for the address. If this script is killed, the kernel lifts the drop after two seconds, and the
# next release removes the empty table. The hook is `input`, which only packets for this host pass. So the drop has no
# effect once the address is gone.
drop_incoming() {
	table=
	command -v nft >/dev/null || return 0
	kind=ipv4_addr
	packet=ip
	[ "$family" = 4 ] || {
		kind=ipv6_addr
		packet=ip6
	}
	table=flip_release_$$
	trap lift_drop EXIT
	trap 'exit 143' TERM
	trap 'exit 130' INT
	be_brief nft "add table inet $table
		add set inet $table leaving { type $kind; flags timeout; }
		add element inet $table leaving { $address timeout 2s }
		add chain inet $table incoming { type filter hook input priority -300; }
		add rule inet $table incoming $packet daddr @leaving drop" || [ -n "$struck" ] || table=
}

# Lifts the drop in the background: the next owner waits for the end of this script.
lift_drop() {
	if [ -n "$table" ]; then
		{
			nft delete table inet "$table"
			remove_stale_tables
		} </dev/null >/dev/null 2>&1 &
		table=
	fi
}

# Removes the tables of scripts that were killed.
remove_stale_tables() {
	nft list tables inet | while read -r _ _ stale; do
		case $stale in
		flip_release_*) [ -d "/proc/${stale#flip_release_}" ] || nft delete table inet "$stale" ;;
		esac
	done
}

# Resets the TCP connections of the address, which must still be there. Old kernels cannot do this; clients then time out.
reset_connections() {
	if command -v ss >/dev/null; then
		case $family in
		4) be_brief ss -H -t -K src "$address" ;;
		*) be_brief ss -H -t -K src "[$address]" ;;
		esac || :
	fi
}

# Sets $held: the prefixes with which the address is on the interface. Fails if that cannot be found out.
held_here() {
	linux_has "$interface" || is_other_name || return 1
	held_prefixes
}

# Removes the address although the list lacks it. The kernel sends a long list in pieces, and may skip an address while
# others are removed. Usually the address is really missing, so a refusal is no error. Starts one or two processes.
delete_unlisted() {
	warning=
	if [ "$family" = 4 ] && [ "$prefix" != 32 ]; then
		# ip_up may have left the subnet to another address.
		ip -4 addr del "$address/32" dev "$interface" 2>/dev/null && return 0
		keep_secondaries
	fi
	! ip "-$family" addr del "$address/$prefix" dev "$interface" 2>/dev/null || tell_warning
}

[ $# -ge 1 ] || fail "usage: ip_down ADDRESS[/PREFIX] CONFIG_JSON"
config=${2-}
read_datum "$1"
read_interface
find_tool

if [ $tool = ip ]; then
	[ "$interface" != lo0 ] || linux_has lo0 || interface=lo
	held_here || is_nowhere || no_json
fi

if [ $tool = ip ]; then
	if [ -n "$held" ]; then
		start_clock
		drop_incoming
		reset_connections
		stop_clock
		for each in $held; do
			delete_prefix "$each"
		done
	elif linux_has "$interface"; then
		delete_unlisted
	fi
	! linux_has "$interface" || change_routes del
	change_rules del
else
	# shellcheck source-path=SCRIPTDIR source=lib/ifconfig.sh
	. "$here/lib/ifconfig.sh"
	ifconfig_down
fi
