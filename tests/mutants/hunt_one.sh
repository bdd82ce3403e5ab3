#!/bin/sh
# Runs the hunter of one mutant, which must be built. tests/mutants/hunt runs several of these in parallel.
#
#   hunt_one.sh HUNTERS RESULTS ORDERS SCENARIOS PROTOCOL/NAME
#
# HUNTERS is the folder of the hunters. ORDERS holds their options, and SCENARIOS the names of scenarios, each as one
# argument. If SCENARIOS is empty, the mutant's own scenarios are used. The hunter's output goes to
# RESULTS/PROTOCOL.NAME. Progress through the list RESULTS/chosen goes to standard error.
set -eu
hunters=$1 results=$2 orders=$3 there=$4 mutant=$5
mutants=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
testdata=$mutants/../testdata
. "$mutants/header.sh"
protocol=${mutant%/*} name=${mutant#*/}
patch=$mutants/$mutant.patch
if [ "$name" = nothing ]; then patch=/dev/null; fi

# The control runs all conversations of its protocol, and must pass them all.
stories() {
  if [ "$name" = nothing ]; then
    [ ! -d "$testdata/$protocol" ] || find "$testdata/$protocol" -name '*.txt' | LC_ALL=C sort
  else
    for known in $(names Story "$patch"); do story "$protocol" "$known"; done
  fi
}

# shellcheck disable=SC2086
set -- $orders
for file in $(stories); do set -- "$@" --story "$file"; done
for known in ${there:-$(hunts "$protocol" "$patch")}; do set -- "$@" "$(scenario "$protocol" "$known")"; done
result=$results/$protocol.$name
"$hunters/$mutant" "$@" >"$result.part"
mv "$result.part" "$result"

killers=$(sed -n 's/.* killed_by=\([^ ]*\) .*/\1/p' "$result" | LC_ALL=C sort -u | tr '\n' ' ')
hunted=$(find "$results" -name "*.*" ! -name '*.part' | wc -l)
echo "$hunted of $(wc -l <"$results/chosen"): $name, killed by $killers" >&2
