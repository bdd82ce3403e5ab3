#!/bin/sh
# Runs a sanitized program in an empty folder, and checks its exit status and its output.
#
#   expect.sh STATUS PATTERN COMMAND…
set -eu
wanted=$1 pattern=$2
shift 2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# ThreadSanitizer cannot start if the kernel randomises more than 28 bits of an address.
if setarch -R true 2>/dev/null; then
  set -- setarch -R "$@"
else
  echo 'setarch -R is not permitted here. An "unexpected memory mapping" means that vm.mmap_rnd_bits must be at most 28.'
fi

status=0
# ThreadSanitizer drops a report if the earlier access has left its history.
TSAN_OPTIONS='halt_on_error=1 exitcode=66 history_size=64' "$@" >output 2>&1 || status=$?
cat output
# A report from a child process need not change the exit status.
if [ "$wanted" != 66 ] && grep -q ThreadSanitizer output; then status=66; fi
if [ "$status" != "$wanted" ] || ! grep -q -- "$pattern" output; then
  echo "FAILED: want exit status $wanted and \"$pattern\", got status $status"
  exit 1
fi
