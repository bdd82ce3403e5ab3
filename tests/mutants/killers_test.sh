#!/bin/sh
# Negative tests of the readers of killers.tsv: kill.sh and values/table.sh.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
unset FAULTLINE_MUTANTS
missed=0

# expect STATUS TEXT SCRIPT ARGUMENT…
expect() {
  wanted=$1 text=$2 script=$3 status=0
  shift 3
  said=$(sh "$here/$script" "$@" 2>&1) || status=$?
  case $status:$said in
    "$wanted":*"$text"*) ;;
    *) echo "FAILED: $script $*: want $wanted and \"$text\", got $status: $said" && missed=1 ;;
  esac
}

# A test program that fails only if its filter names Clock.Ticks.
cat >killer <<'PROGRAM'
#!/bin/sh
case $2 in *Clock.Ticks*) echo '[  FAILED  ] Clock.Ticks (0 ms)' && exit 1 ;; esac
PROGRAM
chmod +x killer
touch named.patch unnamed.patch
printf '%s\t%s\n' mutant test named Clock.Ticks unnamed - nothing - >killers.tsv

expect 0 'killed by Clock.Ticks' kill.sh named ./killer killed killers.tsv Other
expect 0 Clock.Ticks kill.sh unnamed ./killer killed killers.tsv Other Clock.Ticks
expect 0 '' kill.sh nothing ./killer survives killers.tsv Other
expect 1 'wrong outcome' kill.sh unnamed ./killer killed killers.tsv Other
expect 1 'wrong outcome' kill.sh nothing ./killer survives killers.tsv Clock.Ticks
expect 1 'no row for name' kill.sh name ./killer killed killers.tsv Clock.Ticks

expect 0 '' values/table.sh .
mv named.patch renamed.patch
expect 1 'no row for renamed' values/table.sh .
expect 1 'named, which has no patch' values/table.sh .
mv renamed.patch named.patch
printf 'named\t-\n' >>killers.tsv
expect 1 'two rows for named' values/table.sh .
exit "$missed"
