#!/bin/sh
# Uses an S3 bucket as a storage witness.
#
# Its three forms are in docs/reference/witness.md, "Write your own program".
# The service must obey `If-None-Match: *` in a PUT. This needs curl 7.75 or later. /etc/flip/witness_s3.conf has:
#
#   url=https://BUCKET.s3.eu-central-1.amazonaws.com
#   region=eu-central-1
#   access_key='...'
#   secret_key='...'
set -uf
program=witness_s3
# shellcheck source-path=SCRIPTDIR source=lib/witness.sh
. "$(dirname "$0")/lib/witness.sh"

url='' region=us-east-1 access_key='' secret_key=''

# Sends one request with the body $1 and further options of curl. Sets $status and $body.
request() {
	digest=$(printf %s "$1" | sha256sum)
	shift
	capture send "$@" || curl_failed $?
	body=${output%???}
	status=${output#"$body"}
}

send() {
	# The time limit includes the look-up of the name, which takes 5 s for each name server that is dead.
	# Any user can read a command line, so the place and the credentials go through a pipe.
	printf 'url = "%s"\nuser = "%s"\naws-sigv4 = "%s"\n%s\n' "${url%/}/$name" "$access_key:$secret_key" "aws:amz:$region:s3" "$host_option" |
		curl --disable --config - --silent --max-time 14 --write-out '%{http_code}' \
			--header "x-amz-content-sha256: ${digest%% *}" "$@"
}

curl_failed() {
	case $1 in
	6) fail "cannot resolve the host name of the S3 service" ;;
	7) fail "cannot connect to the S3 service" ;;
	28) fail "the S3 service does not answer" ;;
	60) fail "the certificate of the S3 service is not trusted" ;;
	127) fail "curl is not installed" ;;
	*) fail "curl failed with exit code $1" ;;
	esac
}

# The rest of an error document may quote the access key.
refused() {
	fail "the S3 service answers a $1 with HTTP $status$(printf %s "$body" | sed -n 's,.*<Code>\([A-Za-z]*\)</Code>.*, \1,p')"
}

read_conf url region access_key secret_key
if [ -z "$url" ] || [ -z "$access_key" ] || [ -z "$secret_key" ]; then
	fail "$conf needs url, access_key and secret_key"
fi

# Before 7.86, curl signs the host without its port. The service checks the signature against the header Host, so that
# header must then leave the port out as well.
host=${url#*://} host_option=''
host=${host%%/*}
case $host in *:*[0-9])
	case $(curl --disable --version 2>/dev/null) in
	'curl 7.7'* | 'curl 7.8'[0-5]*) host_option="header = \"Host: ${host%:*}\"" ;;
	esac
	;;
esac

case $form in
get)
	request ''
	case $status in
	200) printf '%s\n' "$body" ;;
	404) case $body in *NoSuchBucket*) refused GET ;; *) echo absent ;; esac ;;
	*) refused GET ;;
	esac
	exit
	;;
put)
	# The dot keeps final line feeds.
	value=$(head -c "$3" && echo .)
	value=${value%.}
	[ "$(printf %s "$value" | wc -c)" -eq "$3" ] || fail "the value is cut short"
	case $value in @*) fail "a value must not begin with @" ;; esac # curl would send that file.
	;;
*) value=$2 ;;
esac

# S3 answers 409 while another write to the same name is under way. The next try finds out who has won.
for pause in 0.1 0.5 ''; do
	request "$value" --request PUT --header 'If-None-Match: *' --header 'Content-Type: text/plain' --data-binary "$value"
	if [ "$status" != 409 ] || [ -z "$pause" ]; then break; fi
	sleep "$pause"
done
case $form:$status in
put:200 | put:412) ;;
claim:200) echo "$value" ;;
claim:412)
	request ''
	[ "$status" = 200 ] || refused GET
	printf '%s\n' "$body"
	;;
*) refused PUT ;;
esac
