#!/bin/sh
# The address watch: ip_watch
#
# One process serves all addresses of an agent, which speaks to it in lines (docs/reference/watch.md). The watch reports other hosts
# that claim an address, and addresses that somebody removed. It also announces them again and again. It ends when its
# input closes.
set -u

case $0 in
*/*) here=${0%/*} ;;
*) here=. ;;
esac
for need in watch.pl Flip/Watch.pm; do
	[ -r "$here/lib/$need" ] || {
		echo "ip_watch: cannot read $here/lib/$need: keep the folder lib beside this script" >&2
		exit 1
	}
done
command -v perl >/dev/null || {
	echo 'ip_watch: needs perl: install it (Debian: apt-get install perl-base)' >&2
	exit 1
}
exec perl "$here/lib/watch.pl" "$@"
