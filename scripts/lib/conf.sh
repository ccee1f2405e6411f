# shellcheck shell=sh disable=SC2154
# What the witness and alert scripts share: errors, and the file $conf, which has their settings and secrets.

fail() {
	echo "$1" >&2
	exit 1
}

require_private_conf() {
	[ -n "$(find -L "$conf" -user "$(id -u)" \( -perm 600 -o -perm 400 \))" ] ||
		fail "$conf must belong to the agent's user, and have mode 600"
}

# Prints $conf without the byte order mark and the carriage returns of an editor on Windows.
print_conf() {
	LC_ALL=C sed '1s/^\xEF\xBB\xBF//; s/\r$//' "$conf"
}
