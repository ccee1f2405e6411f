#!/bin/sh
# Uses a directory that both servers have mounted as a storage witness.
#
# Its three forms are in docs/reference/witness.md, "Write your own program". /etc/flip/witness_dir.conf has:
#
#   directory=/mnt/flip/share/claims
#
# Name a directory below the mount point, so that flip reports an error if the share is not mounted.
# Otherwise it would use the local directory as a second witness, and risk a split brain.
set -uf
program=witness_dir
lib=$(cd "$(dirname "$0")/lib" && pwd) || exit 1
# shellcheck source-path=SCRIPTDIR source=lib/witness.sh
. "$lib/witness.sh"

# Enters the path $1 one step at a time. Another host could replace a directory of the share with a symbolic link to
# /etc, so only the links of the root file system are followed, such as the one from /mnt to /var/mnt on some hosts.
enter() {
	case $1 in /*) cd / || exit ;; esac
	IFS=/
	for step in $1; do
		next=${PWD%/}/$step
		if [ -L "$step" ]; then
			[ "$(stat -c %d .)" = "$(stat -c %d /)" ] ||
				fail "$next is a symbolic link, which another host may have made: write the real directory into $conf"
			enter "$(readlink "./$step")"
		else
			cd -P "./$step" 2>/dev/null || fail "cannot enter the directory $next"
			case $step in '' | . | ..) ;; *) [ "$PWD" = "$next" ] || fail "$next has just become a symbolic link" ;; esac
		fi
	done
}

directory=
read_conf directory
case $directory in /*) ;; *) fail "$conf needs directory=/ABSOLUTE/PATH" ;; esac
cd "$directory" 2>/dev/null || fail "cannot enter the directory $directory, which $conf names: is it mounted?"
enter "$PWD"
IS_SHARED=yes exec "$lib/witness_claim.sh" "$@"
