#!/bin/sh
# Keeps the records of a storage witness in the current directory.
#
#   NAME VALUE        stores VALUE unless something is there, and prints what is there
#   get NAME          prints what is there, or "absent"
#   put NAME LENGTH   stores LENGTH bytes of standard input, unless something is there
#
# witness_dir calls it. For witness_ssh, it is the forced command in authorized_keys:
#
#   restrict,command="cd flip-witness && sh witness_claim.sh" ssh-ed25519 AAAA...
#
# It needs nothing else of flip. It never changes or removes what is stored.
set -uf
export LC_ALL=C

fail() {
	echo "$1" >&2
	exit 1
}

# shellcheck disable=SC2086 # The client sends two or three words.
[ $# != 0 ] || set -- ${SSH_ORIGINAL_COMMAND:-}
case $#:${1:-} in
2:get) form=get name=$2 ;;
3:put)
	form=put name=$2
	case $3 in '' | *[!0-9]* | ??????*) fail "bad LENGTH" ;; esac
	;;
2:*)
	form=claim name=$1
	case $2 in *[!A-Za-z0-9_.]*) fail "bad VALUE" ;; esac
	[ ${#2} -le 128 ] || fail "bad VALUE"
	;;
*) fail "only NAME VALUE, get NAME and put NAME LENGTH are allowed" ;;
esac
case $name in *[!a-z0-9-]*) fail "bad NAME" ;; flip-*) ;; *) fail "bad NAME" ;; esac

if [ $form = get ]; then
	[ ! -e "$name" ] || exec cat "$name"
	# A directory that cannot be read has no files, either.
	ls . >/dev/null 2>&1 || fail "the directory cannot be read"
	echo absent
	exit
fi

# The draft is also written for a name that is taken. So each test finds a full or read-only disk.
draft=$(mktemp .draft.XXXXXX 2>&1) || fail "the directory cannot be written (${draft##*: })"
trap 'rm -f "$draft"' EXIT
trap 'exit 1' HUP INT PIPE TERM
if [ $form = put ]; then
	head -c "$3" >"$draft" || fail "the directory cannot be written"
	# A broken connection ends the input, too.
	[ "$(wc -c <"$draft")" -eq "$3" ] || fail "the value is cut short"
else
	echo "$2" >"$draft" || fail "the directory cannot be written"
fi
sync "$draft" || fail "the directory cannot be written"

# A link appears with its whole content, and never replaces a file. That also holds on NFS.
error=$(ln "$draft" "$name" 2>&1) || [ -f "$name" ] || fail "no link can be made (${error##*: })"
# The answer gives the casting vote, so it must be durable first: a crash must not take it back.
sync . || fail "the directory cannot be written"
[ $form = put ] || cat "$name"
