# shellcheck shell=sh disable=SC2154,SC2034
# The start of witness_dir, witness_ssh and witness_s3. It checks the arguments, and sets $form, $name and $conf.
# An error goes to the status and the log, so it names neither the place nor the credentials.

# shellcheck source-path=SCRIPTDIR source=lib/conf.sh
. "$(dirname "$0")/lib/conf.sh"

# Sets the variables that the arguments name from the lines of $conf, whose values are quoted as in the shell.
# The shell's own error could quote a secret, so ours has only the number of the line.
read_conf() {
	names=$*
	lines=$(print_conf | sed -E 's/^[[:space:]]*(export +)?//; s/^([a-z_]+)[[:space:]]*=[[:space:]]*/\1=/' | grep -an '^[^#]')
	blanks=$IFS IFS='
'
	for line in $lines; do
		IFS=$blanks number=${line%%:*} line=${line#*:}
		error="$conf has an error in line $number: write NAME='VALUE', with one of these names: $names"
		case " $names " in *" ${line%%=*} "*) ;; *) fail "$error" ;; esac
		command eval "$line" 2>/dev/null || fail "$error"
	done
	IFS=$blanks
}

# Runs a command, and sets $output to what it prints. Returns its exit code. The output is limited to a little more than
# the longest record, because a store that answers without end would otherwise use up the memory of this host.
capture() {
	output=$({
		"$@"
		echo " $?"
	} | head -c 70000)
	code=${output##* } output=${output% *}
	case $code in [0-9] | [0-9][0-9] | [0-9][0-9][0-9]) [ ${#output} -lt 69000 ] ;; *) false ;; esac ||
		fail "the answer of the witness is too long"
	return "$code"
}

case $#:${1:-} in
2:get) form=get name=$2 ;;
3:put)
	form=put name=$2
	case $3 in '' | *[!0-9]*) fail "LENGTH must be a number of bytes" ;; esac
	;;
2:*)
	form=claim name=$1
	case $2 in '' | *[!A-Za-z0-9_.]*) fail "VALUE may have only letters, digits, _ and ." ;; esac
	;;
*) fail "usage: $program NAME VALUE | get NAME | put NAME LENGTH" ;;
esac
case $name in '' | -* | *[!a-z0-9-]*) fail "NAME may have only lower-case letters, digits and hyphens" ;; esac

conf=${WITNESS_CONF:-/etc/flip/$program.conf}
[ -f "$conf" ] || [ "$program" != witness_ssh ] || fail "there is no file $conf: run flip witness USER@HOST, or copy /etc/flip from the other server"
[ -f "$conf" ] || fail "there is no file $conf: see docs/guides/witness.md"
require_private_conf
