#!/bin/sh
# The address driver: ip_driver LOCK_FILE
#
# One process serves all systems that name it. The agent speaks to it in lines (docs/reference/driver.md). If the agent is gone, or
# does not renew a lease, the driver releases the addresses within milliseconds. There is no time to start programs for
# that. So it is written in Perl, which every Debian has.
set -u

case $0 in
*/*) here=${0%/*} ;;
*) here=. ;;
esac
for need in driver.pl Flip/Driver.pm; do
	[ -r "$here/lib/$need" ] || {
		echo "ip_driver: cannot read $here/lib/$need: keep the folder lib beside this script" >&2
		exit 1
	}
done
command -v perl >/dev/null || {
	echo 'ip_driver: needs perl: install it (Debian: apt-get install perl-base), or use "alive": "ip_up", "down": "ip_down" instead of "driver"' >&2
	exit 1
}
exec perl "$here/lib/driver.pl" "$@"
