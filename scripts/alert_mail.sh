#!/bin/sh
# Sends an alert by email.
#
#   "alert": "alert_mail smtp://mail.example.com flip@example.com ops@example.com"
#
# The arguments are the server, the sender and the recipients. /etc/flip/alert_mail.conf may contain options for curl:
#
#   user = "flip@example.com:PASSWORD"
#
# A login requires TLS, unless the file has the line no-ssl-reqd.
set -uf
program=alert_mail
# shellcheck source-path=SCRIPTDIR source=lib/alert.sh
. "$(dirname "$0")/lib/alert.sh"

usage="usage: alert_mail smtp://HOST[:PORT] FROM TO..., with spaces between the recipients"
[ $# -ge 3 ] || fail "$usage"
case $* in *,*) fail "$usage" ;; smtp://* | smtps://*) ;; *) fail "$usage" ;; esac
# The minimal build of curl that some RPM systems install speaks only HTTP and FTP.
curl --version | grep -qw "${1%%:*}" || fail "this curl is built without SMTP (Fedora: dnf swap libcurl-minimal libcurl)"
server=$1 from=$2
shift 2
to=$(printf '%s, ' "$@")
for receiver; do
	set -- "$@" --mail-rcpt "$receiver"
	shift
done
# Without this option, curl gives the mail up if one recipient is refused. Versions before 7.69 lack it.
! curl --disable --mail-rcpt-allowfails --version >/dev/null 2>&1 || set -- "$@" --mail-rcpt-allowfails

has_login() {
	case $server in *@*) return 0 ;; esac
	[ -e "$conf" ] && print_conf | grep -Eq '^[[:space:]]*(-[[:alpha:]]*[unK]|(--)?(expand-)?(user|netrc|oauth2|config))'
}
! has_login || set -- "$@" --ssl-reqd

# A host that has no domain borrows that of the sender.
print_full_name() {
	{ timeout 5 hostname --fqdn; uname -n; echo "$(uname -n).${from#*@}"; } 2>/dev/null | grep -v '^localhost' | grep -F -m 1 .
}
# curl greets with the path of the URL, or else with the short host name, which a strict server refuses.
case ${server#*://} in */?*) ;; *) server=${server%/}/$(print_full_name) ;; esac

print_mail() {
	printf 'From: %s\nTo: %s\nDate: %s\n' "$from" "${to%, }" "$(LC_ALL=C date -R)"
	printf 'Message-ID: <%s.%s.flip@%s>\n' "$(date +%s)" $$ "${from#*@}"
	printf 'Subject: %.300s\nMIME-Version: 1.0\nContent-Type: text/plain; charset=UTF-8\n\n' "$FLIP_SUBJECT"
	cat
}

said=$(print_mail | send --verbose --url "$server" --mail-from "$from" "$@" --crlf --upload-file -)
case $? in
0) ;;
64) fail "the mail server offers no TLS, which a login requires: to send the password in clear text, write no-ssl-reqd into $conf" ;;
*) curl_failed "$said" ;;
esac

# Only the verbose output tells of a refused recipient. A real alert must not fail over that, because flip would then
# send it to the others again and again.
refused=$(printf '%s\n' "$said" | sed -nE '/^> RCPT TO:</h; /^< [45].. /{ H; x; s/^> RCPT TO:<(.*)>.*\n< ([ -~]*).*/\1: \2/p; }')
[ -z "$refused" ] || {
	echo "the other recipients got the mail, but the server has refused $refused" >&2
	[ -z "${FLIP_TEST:-}" ]
}
