# shellcheck shell=sh disable=SC2154
# The start of alert_mail and alert_webhook. It sets $conf, the file that has their secrets.

# shellcheck source-path=SCRIPTDIR source=lib/conf.sh
. "$(dirname "$0")/lib/conf.sh"

# Runs curl with these options and then those of $conf, and with the alert on standard input. Prints all that curl says,
# which may quote a secret, so the caller must show only chosen lines of it.
send() {
	# flip doctor only wants to know that everything up to here works.
	[ -z "${FLIP_DRY_RUN:-}" ] || {
		cat >/dev/null
		return
	}
	{
		{ [ ! -e "$conf" ] || print_conf; } |
			curl --disable --silent --show-error --connect-timeout 10 --output /dev/null "$@" --config /dev/fd/3 3<&0 <&4 2>&1
	} 4<&0
}

# Fails with curl's own error, of all that it has said in $1.
curl_failed() {
	fail "$(printf '%s\n' "$1" | grep '^curl: (' || echo "curl has failed: check $conf")"
}

# The cluster may run any script of this folder, with arguments of its choice. It must not get at the secrets.
[ "${FLIP_EVENT:-}" = alert ] || fail "$program runs only as the hook alert: try it with flip doctor --test-alert"
command -v curl >/dev/null || fail "curl is not installed (Debian: apt-get install curl)"

conf=${ALERT_CONF:-/etc/flip/$program.conf}
[ ! -e "$conf" ] || require_private_conf
