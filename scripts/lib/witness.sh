# shellcheck shell=sh disable=SC2154
# The start of witness_dir, witness_ssh and witness_s3. It checks the arguments, and sets $conf.
# An error goes to the status and the log, so it names neither the place nor the credentials.

fail() {
	echo "$1" >&2
	exit 1
}

# Reads $conf as shell variables. The shell's own error could quote a secret.
read_conf() {
	# shellcheck source=/dev/null
	command . "$conf" 2>/dev/null || fail "$conf has an error: write lines such as name='value'"
}

[ $# = 2 ] || fail "usage: $program NAME VALUE"
case $1 in '' | -* | *[!a-z0-9-]*) fail "NAME may have only lower-case letters, digits and hyphens" ;; esac
case $2 in '' | *[!A-Za-z0-9_.]*) fail "VALUE may have only letters, digits, _ and ." ;; esac

conf=${WITNESS_CONF:-/etc/flip/$program.conf}
[ -f "$conf" ] || fail "there is no file $conf: see docs/guides/witness.md"
[ -n "$(find -L "$conf" -user "$(id -u)" \( -perm 600 -o -perm 400 \))" ] ||
	fail "$conf must belong to the agent's user, and have mode 600"
