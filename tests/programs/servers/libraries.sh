#!/bin/sh
# Builds one of the examples of docs/servers/facts.md, and runs it with fixed faults. Its facts must reach the rules.
#
#   libraries.sh PROGRAM EXAMPLE
set -eu
program=$(realpath "$1") example=$2
root=$(cd "$(dirname "$0")/../../.." && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

needs() {
  [ -e "$1" ] && return
  echo "$1 is missing: run tools/bootstrap --with ci"
  if [ -n "${CI-}" ]; then exit 1; else exit 77; fi
}
build() {
  needs "/usr/share/gocode/src/github.com/hashicorp/$1"
  export GO111MODULE=off GOPATH=/usr/share/gocode CGO_ENABLED=0
  [ -z "$(gofmt -l .)" ]
  go vet .
  go build -o "$2" .
}
# The exit status, the lines that the report must have, and further options.
expect() {
  wanted=$1 lines=$2 status=0
  shift 2
  "$program" run fixed.txtpb --allow-programs --verbose "$@" >out 2>&1 || status=$?
  cat out
  [ "$status" = "$wanted" ]
  for line in $lines; do grep -Eq "$line" out; done
}

set -f
cp -R "$root/docs/examples/$example/." .
grep -v '^swarm' scenario.txtpb >fixed.txtpb
echo 'run { duration: "8s" }' >>fixed.txtpb
case $example in
  hashicorp-raft)
    build raft-boltdb store
    echo 'faults { kind: "crash" at: "1s" lasts: "3s" targets: "leader" }' >>fixed.txtpb
    expect 0 'log-matching.+holds state-machine-safety.+holds leader-completeness.+holds SnapshotRestored' \
      --set store.variables.heartbeats=slow --set store.variables.entries=4
    ;;
  pysyncobj) # it saves no term, so a restart shows a bug
    needs /usr/lib/python3/dist-packages/pysyncobj
    expect 0 'log-matching.+holds match-soundness.+holds state-machine-safety.+holds'
    # This adapter stops after the last fault, and before the last write.
    sed -i 's/^    if facts:$/    if facts and __import__("time").time() % 3600 < 9:/' facts.py
    expect 2 'the.adapter.has.stopped' --set 'run.duration=6s' --set 'workload.think=700ms'
    cp "$root/docs/examples/$example/facts.py" .
    echo 'faults { kind: "crash" at: "4s" lasts: "1s" targets: "all" }' >>fixed.txtpb
    expect 1 'VIOLATED'
    ;;
  memberlist)
    build memberlist member
    echo 'faults { kind: "crash" at: "1s" lasts: "6s" targets: "n1" }' >>fixed.txtpb
    expect 0 'swim-view-monotone.+holds swim-accuracy.+holds swim-completeness.+holds'
    ;;
esac
