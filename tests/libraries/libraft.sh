#!/bin/sh
# Checks the claims of docs/examples/libraft/README.md about the library.
#
#   libraft.sh BUILD commands    fuzz finds a defect; shrink, explain and replay work on it
#   libraft.sh BUILD defects     each seed file shows its defect, and only the correction of that defect removes it
#   libraft.sh BUILD corrected   with no correction on, every run is unchanged; with all on, nothing is violated
set -eu
unmodified=$1/faultline-libraft corrected=$1/faultline-libraft-corrected
example=$(CDPATH='' cd -- "$(dirname -- "$0")/../../docs/examples/libraft" && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# wants CODE TEXT COMMAND…
wants() {
  wanted=$1 text=$2 code=0
  shift 2
  "$@" --progress never >out 2>&1 || code=$?
  if [ "$code" = "$wanted" ] && grep -q -- "$text" out; then return; fi
  echo "FAILED: $*: want exit status $wanted and \"$text\", got $code:" >&2
  tail -n 40 out >&2
  exit 1
}

case $2 in
  commands)
    wants 1 VIOLATED "$unmodified" fuzz --protocol libraft --shrink-events 2000000
    wants 0 REPRODUCED "$unmodified" replay found/violations
    # A crash is a violation like any other, and its report names the library's functions.
    crash=$example/defects/truncate-twice.seed
    wants 0 'gets SIGSEGV in refsDecr, called by removeSuffix, appendLeaderCb' "$unmodified" explain "$crash"
    wants 0 '^shrunk  *no-crash' "$unmodified" shrink "$crash" -o smaller.seed --max-events 500000
    wants 0 '' "$unmodified" doctor --determinism "$example/storm.txtpb" --seeds 1..20
    ;;
  defects)
    for file in "$example"/defects/*.seed; do
      defect=$(basename "$file" .seed)
      wants 0 REPRODUCED "$unmodified" replay "$file"
      also='' sibling=''
      case $defect in
        # These runs go on to a commit that own-term-commit rejects.
        demoted-abstains | late-ack | late-configuration | pre-vote-deadlock | restart-configuration) also=,old-term-commit ;;
        # With other seeds, the same fault leads to another defect that breaks the same invariant.
        election-write-fails) sibling=truncate-twice ;;
        follower-write-fails) sibling=leader-write-fails ;;
        leader-write-fails) sibling=follower-write-fails ;;
      esac
      if [ -n "$sibling" ]; then
        wants 1 'by another path' env LIBRAFT_CORRECT="$defect" "$corrected" replay "$file" --expect holds
        also=,$sibling
      fi
      wants 0 FIXED env LIBRAFT_CORRECT="$defect$also" "$corrected" replay "$file" --expect holds
      wants 0 '' env LIBRAFT_CORRECT="all,-$defect" "$corrected" replay "$file" --expect violated
      # The defect also shows when the library gets every tick.
      sed '0,/protocol: "libraft"/s//& config { key: "idle_ticks" value: "on" }/' "$file" >ticking.seed
      wants 0 '' "$unmodified" replay ticking.seed --expect violated
    done
    ;;
  corrected)
    set -- run swarm --set cluster.protocol=libraft
    wants 1 digest "$unmodified" "$@" --seeds 1..300 --format json
    mv out unmodified.json
    wants 1 digest env LIBRAFT_CORRECT= "$corrected" "$@" --seeds 1..300 --format json
    cmp out unmodified.json
    wants 0 '1,000 as expected' env LIBRAFT_CORRECT=all "$corrected" "$@" --seeds 1..1000
    # Each of these runs once showed a mistake of the wrapper or of a correction.
    for file in "$example"/../../../tests/libraries/libraft_holds/*.seed; do
      wants 0 FIXED env LIBRAFT_CORRECT=all "$corrected" replay "$file" --expect holds
    done
    ;;
  *) exit 3 ;;
esac
