#!/bin/sh
# Posts an alert as {"text": "..."}, which Slack, Mattermost and others accept.
#
#   "alert": "alert_webhook"
#
# /etc/flip/alert_webhook.conf contains options for curl:
#
#   url = "https://chat.example.com/hooks/SECRET"
set -uf
program=alert_webhook
# shellcheck source-path=SCRIPTDIR source=lib/alert.sh
. "$(dirname "$0")/lib/alert.sh"

[ -e "$conf" ] || fail "there is no file $conf with the URL of the webhook: see docs/guides/monitoring.md"

print_json() {
	printf '{"text": "'
	{ printf '%s\n\n' "$FLIP_SUBJECT" && cat; } | tr -d '\000-\011\013-\037' | sed 's/[\\"]/\\&/g; s/$/\\n/' | tr -d '\n'
	printf '"}'
}

said=$(print_json | send --fail --write-out '\nHTTP %{http_code}\n' --header 'Content-Type: application/json' --data-binary @-) ||
	curl_failed "$said"
# curl takes a redirect for a success, but that is how Slack answers a wrong URL.
status=$(printf '%s\n' "$said" | grep -x -m 1 'HTTP [^2]..')
[ -z "$status" ] || fail "the webhook answers with $status, so it has not taken the alert: check the URL in $conf"
