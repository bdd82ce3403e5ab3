#!/bin/sh
# Tests found.awk on samples of the hunters' output. A miss must never improve a figure.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
results=$(mktemp -d)
trap 'rm -rf "$results"' EXIT

# hunted MUTANT MILLISECONDS…: one hunt for each time. "-" is a hunt that ran out of seeds after 1 ms.
hunted() {
  file=$results/$1
  shift
  for time in "$@"; do
    case $time in
      -) echo 'hunt base=1 killed_by=nobody scenario=- runs=9 seed=9 cpu_ms=1 what=' ;;
      *) echo "hunt base=1 killed_by=vote-once scenario=swarm runs=9 seed=9 cpu_ms=$time what=n1 and n2" ;;
    esac
  done >"$file"
  echo 'story name=figure_8 outcome=fails what=line 3' >>"$file"
}

hunted multi_paxos.F01_always_killed 100 9 20
hunted multi_paxos.F02_killed_twice 300 - 5
hunted multi_paxos.F03a_killed_once - 5 -
hunted raft.B01_killed_in_half 5 -
hunted raft.B02_never_killed -
hunted saga.M01_killed_at_once 0
hunted saga.M02_killed_at_once 0

awk -f "$here/found.awk" "$results"/*.* >"$results/table"
diff -u - "$results/table" <<'TEXT'

| protocol | mutants | found | median CPU ms | missed |
| --- | ---: | ---: | ---: | --- |
| multi_paxos | 3 | 2 (66 %) | 300 | F03a |
| raft | 2 | 0 (0 %) | – | B01, B02 |
| saga | 2 | 2 (100 %) | below 1 |  |
| all | 7 | 4 (57 %) | 300 |  |
TEXT
