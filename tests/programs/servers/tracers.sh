#!/bin/sh
# faultline chooses its tracer and names it, and every choice gives the same digest.
#
#   tracers.sh PROGRAM GUESTS
set -eu
program=$(realpath "$1")
guests=$(realpath "$2")
rogue=$guests/rogue
"$program" doctor | grep '^tracer  *syscall user dispatch' || exit 77
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
export FAULTLINE_PRINT_TRACER=1

"$program" doctor --ptrace | grep '^tracer  *ptrace, since faultline has the option --ptrace'
"$rogue" refuse "$program" doctor | grep '^tracer  *ptrace, since the kernel refuses syscall user dispatch'

# digest NAME COMMAND…: keeps the digest in NAME, and the reasons for ptrace in NAME.why.
digest() {
  name=$1
  shift
  "$@" >report 2>"$name.why" || true
  grep '^ *digest ' report >"$name"
}

for way in forks unmap-all; do
  echo "cluster { programs { nodes: 1 command: '$rogue $way' } } run { duration: '1s' }" >s.txtpb
  digest chosen "$program" run s.txtpb --allow-programs
  digest forced "$program" run s.txtpb --allow-programs --ptrace
  digest refused "$rogue" refuse "$program" run s.txtpb --allow-programs
  cmp chosen forced
  cmp chosen refused
  grep 'under ptrace: the kernel refuses' refused.why
  if [ $way = forks ]; then test ! -s chosen.why; else grep 'under ptrace: a program needs addresses' chosen.why; fi
done

# A violation is repeated under ptrace, and so is each run of --recheck.
digest crash "$program" run -- "$guests/crasher" WriteToNull
grep 'ptrace repeats a run' crash.why
echo "cluster { programs { nodes: 1 command: 'sleep 100' } } run { duration: '1s' }" >sleep.txtpb
"$program" fuzz sleep.txtpb --allow-programs --runs 4 --jobs 2 --recheck 100% --corpus found 2>recheck.why || true
test "$(grep -c 'ptrace repeats a run' recheck.why)" -eq 4
