#!/bin/sh
# Calls the notify scripts of keepalived, as flip's "notify" hook. `flip import` wrote this file, and you may edit it.
# The scripts have no time limit, and a script that fails causes no failover. Its failure is logged to syslog. If it
# happens while this file is still waiting (see the end), `flip status` shows it too.

# Starts the commands for INSTANCE:STATE:SERVER.
notify() {
	case $1 in
	# CASES
	esac
}

# Starts a command that may outlive this script. FLIP_RUN is removed, because flip uses it to find a script's processes.
# The command may start a daemon, so it does not get the raised priority of the agent.
# Descriptor 3 stays open until the command ends, and is used to report a failure. A daemon does not inherit it.
start() {
	echo "$state: starting $1" >&2
	# shellcheck disable=SC2016 # For the inner shell.
	env -u FLIP_RUN setsid -f sh -c 'renice 0 $$; echo 0 >/proc/self/oom_score_adj
		("$@") 3>&- || { text="$* failed with exit code $?"; logger -t flip "$0: $text"; echo "$text" >&3; }' \
		"$FLIP_CONFIG_notify $state" "$@" 3>&1 </dev/null >/dev/null 2>&1
}

# Starts a command as USER or USER:GROUP.
start_as() {
	user=${1%%:*}
	case $1 in *:*) group=${1#*:} ;; *) group=$(id -g -- "$user") || return ;; esac
	shift
	start setpriv --reuid "$user" --regid "$group" --init-groups --inh-caps=-all -- "$@"
}

# Only the addresses of an imported group have this setting, so there is nothing to do for any other.
[ -n "${FLIP_CONFIG_notify-}" ] || exit 0

seconds=5
case ${FLIP_STATE-} in
owner) state=MASTER ;;
standby) state=BACKUP ;;
unfit) state=FAULT ;;
stopped) state=STOP seconds=9 ;; # systemd then kills what is left.
*) exit 0 ;;
esac

# Wait for the commands, so that they see the states in order. The wait is limited, because keepalived allows a script
# to run for ever.
failures=$(notify "$FLIP_CONFIG_notify:$state:$FLIP_SERVER" | timeout "$seconds" cat)
[ -z "$failures" ] || { echo "$failures" >&2 && exit 1; }
