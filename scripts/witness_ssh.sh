#!/bin/sh
# Uses an account on any third host as a storage witness.
#
# Its three forms are in docs/reference/witness.md, "Write your own program".
# The account runs lib/witness_claim.sh as a forced command. /etc/flip/witness_ssh.conf is an ssh_config:
#
#   HostName nas.example.com
#   User flip-witness
#   IdentityFile /etc/flip/witness_key
#   UserKnownHostsFile /etc/flip/witness_known_hosts
#
# If you use hardened.conf, keep these files out of /root, which it hides.
set -uf
program=witness_ssh
# shellcheck source-path=SCRIPTDIR source=lib/witness.sh
. "$(dirname "$0")/lib/witness.sh"

command -v ssh >/dev/null || fail "ssh is not installed"
[ "$form" = put ] || exec </dev/null

# Requests that follow each other share one login, because a firewall such as `ufw limit ssh` refuses the sixth
# connection in 30 s. Whoever can open the socket can use that login, so it lives in a directory that nobody else can enter.
sockets=${RUNTIME_DIRECTORY:+$RUNTIME_DIRECTORY/ssh}
[ "$(id -u)" = 0 ] || sockets=${sockets:-/tmp/flip-ssh-$(id -u)}
sockets=${sockets:-/run/flip-ssh}
mkdir -m 700 "$sockets" 2>/dev/null # It usually exists, and the next line checks it.
if [ -n "$(find "$sockets" -prune -type d -user "$(id -u)" -perm 700 2>/dev/null)" ]; then
	# A change of the settings or the keys gets a new login. So does each minute, because a connection that is kept would
	# hide a revoked key, and would go on running the forced command that authorized_keys had at the time of its login.
	digest=$({
		date +%F%R
		cat "$conf"
		sed -nE 's/^[[:space:]]*(IdentityFile|UserKnownHostsFile)[[:space:]=]+//Ip' "$conf" | xargs -r cat
	} 2>&1 | sha256sum)
	socket=$sockets/$(printf %.32s "$digest")
else
	socket=none
fi

# The keepalives also limit each step of a login, which may have to wait for a disk or a name server.
options='-T -o BatchMode=yes -o IdentitiesOnly=yes -o StrictHostKeyChecking=yes -o UpdateHostKeys=no -o ConnectTimeout=4
	-o ControlMaster=auto -o ControlPersist=30 -o ServerAliveInterval=5 -o ServerAliveCountMax=3 -o LogLevel=ERROR'

# shellcheck disable=SC2086 # The options are words of a list.
if [ -S "$socket" ]; then
	# A connection may have died without a word, for example in a NAT. A living one refuses this request at once.
	timeout 2 ssh -F "$conf" -S "$socket" $options witness ping </dev/null >/dev/null 2>&1
	[ $? != 124 ] || ssh -F "$conf" -S "$socket" -O stop witness </dev/null >/dev/null 2>&1
fi

request() {
	# shellcheck disable=SC2086 # The options are words of a list.
	ssh -F "$conf" -S "$socket" $options witness "$*" 2>&1
}

if capture request "$@"; then
	printf %s "$output"
else
	# ssh names a line of the settings that it cannot read, such as one with a byte order mark, before its last line.
	! error=$(printf '%s' "$output" | tr -d '\r' | grep -F -m 1 "$conf: line ") || fail "$error"
	# The end of the last line has the cause, without the account and the host.
	cause=$(printf '%s' "$output" | sed -n '$ { s/.*: //; s/^\(Connection [a-z]*\) by .*/\1/; s/^Connection to .* port [0-9]* //; p; }')
	fail "ssh failed: ${cause:-the connection was lost}"
fi
