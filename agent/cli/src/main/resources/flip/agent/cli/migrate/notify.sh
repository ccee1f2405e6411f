#!/bin/sh
# Calls the notify scripts of keepalived, as the hook "notify". `flip import` wrote this file, and you may edit it.
# The scripts have no time limit. A failure goes to syslog, and moves nothing.

# Starts the commands for INSTANCE:STATE:SERVER.
notify() {
	case $1 in
	# CASES
	esac
}

# Starts a command that outlives this run. flip finds the processes of a run by FLIP_RUN.
# Descriptor 3 stays open until the command ends. A daemon that it starts does not inherit that.
start() {
	echo "$state: starting $1" >&2
	# shellcheck disable=SC2016 # For the inner shell.
	env -u FLIP_RUN setsid -f sh -c '("$@") 3>&- || logger -t flip "a script for $0 failed with exit code $?"' \
		"$FLIP_CONFIG_notify $state" "$@" 3>&1 </dev/null >/dev/null 2>&1
}

# Starts a command as USER or USER:GROUP.
start_as() {
	user=${1%%:*}
	case $1 in *:*) group=${1#*:} ;; *) group=$(id -g -- "$user") || return ;; esac
	shift
	start setpriv --reuid "$user" --regid "$group" --init-groups --inh-caps=-all -- "$@"
}

# Only the data of an imported group have this key.
[ -n "${FLIP_CONFIG_notify-}" ] || exit 0

case ${FLIP_STATE-} in
owner) state=MASTER ;;
standby) state=BACKUP ;;
unfit) state=FAULT ;;
stopped) state=STOP ;;
*) exit 0 ;; # A system without an address has this file as "alive" and "down", too.
esac

# The wait keeps the states in order. It has a limit, because keepalived lets a script run for ever.
notify "$FLIP_CONFIG_notify:$state:$FLIP_SERVER" | timeout 5 cat || :
