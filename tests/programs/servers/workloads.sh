#!/bin/sh
# Runs the built-in scenarios that have a workload.model. Each must end as it expects, and judge many operations.
#
#   workloads.sh PROGRAM
set -eu
program=$(realpath "$1")

# judges INVARIANT VERDICT SCENARIO [OPTION…]
judges() {
  invariant=$1 verdict=$2 status=0
  shift 2
  out=$("$program" run "$@" --verbose 2>&1) || status=$?
  if [ "$status" = 3 ] && [ -z "${CI-}" ] && echo "$out" | grep -q 'apt.* install'; then exit 77; fi
  if [ "$status" = 0 ] && echo "$out" | grep -Eq "$invariant +$verdict"; then return; fi
  printf 'FAILED: %s: exit status %s, want /%s %s/\n%s\n' "$*" "$status" "$invariant" "$verdict" "$out"
  exit 1
}
holds_without_faults() { judges "$1" 'holds .*[1-9][0-9]' "$2" --set swarm= --set run.duration=3s; }

judges isolation 'holds .*[1-9][0-9]' postgres
judges isolation violated postgres:read_committed
holds_without_faults isolation etcd:transactions
holds_without_faults lock-exclusion etcd:locks
holds_without_faults stream-order etcd:watches
for logger in capnslog zap; do
  judges election-safety holds etcd:facts --allow-programs --set swarm= --set run.duration=3s --set "etcd.env[0]=ETCD_LOGGER=$logger"
done
holds_without_faults queue-delivery nats:queue
