#!/bin/sh
# Stores VALUE under NAME in the current folder unless something is there, and prints what is there.
#
# witness_dir calls it with NAME VALUE. For witness_ssh, it is the forced command in authorized_keys:
#
#   restrict,command="cd claims && ../witness_claim.sh" ssh-ed25519 AAAA...
#
# It needs nothing else of flip. It never changes or removes a claim.
set -uf
export LC_ALL=C

fail() {
	echo "$1" >&2
	exit 1
}

# shellcheck disable=SC2086 # The client sends two words.
[ $# != 0 ] || set -- ${SSH_ORIGINAL_COMMAND:-}
[ $# = 2 ] || fail "only NAME VALUE is allowed"
case $1 in *[!a-z0-9-]*) fail "bad NAME" ;; flip-*) ;; *) fail "bad NAME" ;; esac
case $2 in *[!A-Za-z0-9_.]*) fail "bad VALUE" ;; esac
[ ${#2} -le 128 ] || fail "bad VALUE"

# The draft is also written for a name that is taken. So each test finds a full or read-only disk.
draft=$(mktemp .draft.XXXXXX 2>&1) || fail "the folder cannot be written (${draft##*: })"
trap 'rm -f "$draft"' EXIT
trap 'exit 1' HUP INT PIPE TERM
{ echo "$2" >"$draft" && sync "$draft"; } || fail "the folder cannot be written"

# A link appears with its whole content, and never replaces a file. That also holds on NFS.
error=$(ln "$draft" "$1" 2>&1) || [ -f "$1" ] || fail "no link can be made (${error##*: })"
# Nobody may hear of a winner that a crash could take back.
sync . || fail "the folder cannot be written"
cat "$1"
