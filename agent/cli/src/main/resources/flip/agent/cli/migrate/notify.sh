#!/bin/sh
# Calls the notify scripts of keepalived, as "alive" and "down". `flip import` wrote this file, and you may edit it.
# The scripts run in the background, without a time limit. A failure goes to syslog, and moves nothing.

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

# Records this run in the current folder. Prints "same" if it does not change the state of the group.
record() {
	mark=held.$(printf %s "$FLIP_DATUM" | tr / _)
	case $FLIP_EVENT:${FLIP_REASON-} in
	alive:*)
		# An agent that was killed has left its marks.
		[ ! -e "$mark" ] || rm -f held.* state.*
		touch "$mark"
		;;
	*:moved | *:unfit | *:cut_off | *:stopped) rm -f held.* ;;
	*) rm -f "$mark" ;;
	esac
	set -- held.*
	if [ -e "state.$state" ] || { [ "$state" != MASTER ] && [ -e "$1" ]; }; then
		echo same
	else
		rm -f state.* && touch "state.$state"
	fi
}

# Only the data of an imported group have this key.
[ -n "${FLIP_CONFIG_notify-}" ] || exit 0

# A short wait keeps quick scripts in order. It is longer where MASTER may follow at once, or the agent ends.
case $FLIP_EVENT:${FLIP_REASON-} in
alive:*) state=MASTER seconds=0.3 ;;
*:moved) state=BACKUP seconds=0.3 ;;
*:unfit | *:cut_off | *:failed) state=FAULT seconds=0.3 ;;
*:stopped | *:removed) state=STOP seconds=5 ;;
*) state=BACKUP seconds=5 ;;
esac

# flip runs this file for each datum, but the commands run once. If nothing can be recorded, they run each time.
folder=${RUNTIME_DIRECTORY:-/run/flip}/notify/$FLIP_SERVER/$FLIP_CONFIG_notify
[ "$(mkdir -p "$folder" && cd "$folder" && umask 077 && { flock 9 && record; } 9>lock)" != same ] || exit 0
notify "$FLIP_CONFIG_notify:$state:$FLIP_SERVER" | timeout "$seconds" cat || :
