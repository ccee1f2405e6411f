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
umask 077

fail() {
	echo "$1" >&2
	exit 1
}

# In the shared directory of witness_dir, another host can replace any file with a symbolic link at any moment, so each
# file is opened in a way that follows none. An ssh account has its directory to itself, and its dd may lack these flags.
if [ -n "${IS_SHARED:-}" ]; then
	create() { dd of="$1" conv=excl,fsync status=none; }
	show() { dd if="$1" iflag=nofollow,nonblock status=none; }
else
	create() { cat >"$1" && sync -d "$1"; }
	show() { cat "$1"; }
fi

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
[ ! -L "$name" ] || fail "$name is a symbolic link, which flip has not made"

case $form in
get)
	if [ -e "$name" ]; then
		show "$name"
		exit
	fi
	# A directory that cannot be read has no files, either.
	ls . >/dev/null 2>&1 || fail "the directory cannot be read"
	echo absent
	exit
	;;
put)
	# The dot keeps final line feeds. A broken connection ends the input, too.
	value=$(head -c "$3" && echo .)
	value=${value%.}
	[ ${#value} -eq "$3" ] || fail "the value is cut short"
	;;
claim) value="$2
" ;;
esac

# The draft is also written for a name that is taken. So each test finds a full or read-only disk.
draft=$(mktemp -u .draft.XXXXXXXXXX 2>&1) || fail "the directory cannot be written (${draft##*: })"
trap 'rm -f "$draft"' EXIT
trap 'exit 1' HUP INT PIPE TERM
error=$({ printf %s "$value" | create "$draft"; } 2>&1) || fail "the directory cannot be written (${error##*: })"

# A link appears with its whole content, and never replaces a file. That also holds on NFS.
error=$(ln -n "$draft" "$name" 2>&1) || [ -f "$name" ] || fail "no link can be made (${error##*: })"
# The answer gives the casting vote, so it must be durable first: a crash must not take it back.
# Without -d, the sync of Ubuntu 26.04 would wait for all file systems.
sync -d . || fail "the directory cannot be written"
[ $form = put ] || show "$name"
