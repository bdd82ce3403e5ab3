#!/bin/sh
# Plain `fuzz` finds each mistake of the guest segment_store within 100 runs, and its careful twin holds.
# gdb can read the stack of the server in a finding.
#
#   segments.sh PROGRAM GUESTS [RUNS_OF_THE_TWIN]
set -eu
program=$(realpath "$1") guests=$(realpath "$2") runs=${3:-20}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >segments.txtpb <<END
cluster {
  programs {
    nodes: 1
    command: "'$guests/segment_store' {{flaw}}"
    variables { key: "flaw" values: "careful" }
  }
}
workload { client { command: "'$guests/register_store' client ends_lines" } }
swarm {}
END

# search FLAW STATUS PATTERN OPTION...
search() {
  flaw=$1 want=$2 pattern=$3 status=0
  shift 3
  "$program" fuzz segments.txtpb --allow-programs --set "segment_store.variables.flaw=$flaw" --corpus "$flaw" "$@" \
    >out 2>&1 || status=$?
  cat out
  if [ "$status" != "$want" ] || ! grep -Eq "$pattern" out; then
    echo "FAILED: $flaw: want exit status $want and /$pattern/, got $status"
    exit 1
  fi
}

search careful 0 " $runs as expected" --runs "$runs"
search rejects_zeros 1 'file_system  ext4 ' --runs 100
search syncs_wrong_folder 1 'file_system  xfs ' --runs 100
for flaw in no_sync_before_rename trusts_listing reads_once; do
  search "$flaw" 1 '^VIOLATED +(durability|linearizability) ' --runs 100 --no-shrink
done

# The core file of the server shows where it waits.
"$program" replay rejects_zeros/latest/smallest.seed --allow-programs --break-at 3 >out 2>&1
cat out
if [ -n "${CI-}" ] || command -v gdb >/dev/null; then
  gdb -nx -batch -ex backtrace "$guests/segment_store" smallest.cores/n0.*.core 2>&1 | tee stack
  grep -q ' in main ' stack
fi
