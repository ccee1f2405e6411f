#!/bin/sh
# Stands in for ssh: runs a command as root on a host of systemd-host.sh.
#
#   nsenter-ssh.sh [OPTION]... PID_OF_SYSTEMD COMMAND
set -eu
shift $(($# - 2))
exec nsenter --all --target="$1" env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin sh -c "$2"
