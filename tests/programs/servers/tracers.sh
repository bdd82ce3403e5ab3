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
"$program" doctor --ptrace=true | grep '^tracer  *ptrace, since faultline has the option --ptrace'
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

# The user's settings of malloc do not make faultline fill its large heap.
MALLOC_PERTURB_=7 python3 -c '
import resource, subprocess, sys
subprocess.run([sys.argv[1], "run", "--", "true"], check=True)
assert resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss < 1 << 20  # KiB' "$program"

# A suggested command keeps the option.
"$program" fuzz --ptrace --runs 1 --no-shrink --corpus crashes -- "$guests/crasher" WriteToNull >report || true
grep 'replay.* --ptrace' report

# soon COMMAND…: repeats the command until it succeeds.
soon() {
  for _ in $(seq 600); do
    if "$@"; then return; fi
    sleep 0.1
  done
  return 1
}
# These read the processor ticks and the state of the program (proc_pid_stat(5)).
is_busy() {
  child=$(cat /proc/"$faultline"/task/*/children | tr -d ' ')
  [ -n "$child" ] && [ "$(awk '{ print $14 + $15 }' "/proc/$child/stat")" -gt 50 ]
}
sleeps() { [ "$(awk '{ print $3 }' "/proc/$child/stat")" = S ]; }

# When faultline is stopped, as by Ctrl-Z, so is a program whose calls need nothing of faultline's own process.
echo "cluster { programs { nodes: 1 command: 'dd if=/dev/zero of=/dev/null bs=1' } } run { duration: '1h' }" >busy.txtpb
"$program" run busy.txtpb --allow-programs &
faultline=$!
trap 'kill -KILL $faultline; rm -rf "$work"' EXIT
soon is_busy
kill -STOP $faultline
soon sleeps
