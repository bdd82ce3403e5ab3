#!/bin/sh
# Tries the files of earlier releases with today's build.
#
#   try.sh BUILD      BUILD is the folder of a build of faultline
set -eu
build=$(CDPATH='' cd -- "$1" && pwd -P)
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() {
  echo "FAILED: $1" >&2
  exit 1
}

# A run with traces keeps its verdict, and replay names the correction that changed its digest.
corrected() {
  for name; do
    grep -A 2 "^  DIVERGED  *seeds/$name.seed  holds as recorded" out | grep -q 'a listed correction of applications' ||
      fail "$name: $(cat out)"
  done
  [ "$(grep -c 'a listed correction of applications' out)" = $# ] || fail "$(cat out)"
}

cp -R "$here/seeds" "$here/corpus" "$here/2879d015" "$here/92c520c9" "$here/3a7a8fac" "$here/6f14f5dc" "$here/f09f4312" \
  "$here/e2c34b20" "$work"
rm -r "$work/e2c34b20/example"
cd "$work"
# DIVERGED is no failure: the same verdict, by other steps.
"$build/faultline" replay seeds corpus/violations --progress never >out || :
if grep -v -e '^  REPRODUCED' -e '^  DIVERGED' -e '^    ' -e '^6 files' out; then fail "$(cat out)"; fi
corrected flagship
"$build/faultline" merge corpus >out || [ $? = 1 ] || fail "$(cat out)"
grep -q '^fuzz  *40 runs  36 as expected  4 violated' out || fail "$(cat out)"

cd 2879d015
"$build/faultline" replay seeds corpus/violations --progress never >out || [ $? = 1 ] || fail "$(cat out)"
corrected leader_crash own_traces tier_swarm zab_swarm
grep -qx '12 files: 8 reproduced, 4 diverged' out || fail "$(cat out)"
"$build/faultline" replay corrected --progress never >out || :
for line in '^  CHANGED .* inconclusive now' CHANGELOG; do
  [ "$(grep -c "$line" out)" = 2 ] || fail "$(cat out)"
done
"$build/faultline" merge joined corpus --sightings sightings.txtpb >out || [ $? = 1 ] || fail "$(cat out)"
grep -q '^fuzz  *20 runs  16 as expected  4 violated' out || fail "$(cat out)"
for corpus in corpus ../corpus; do # a new campaign may share the folder
  "$build/faultline" fuzz --protocol raft --runs 1 --corpus $corpus >out 2>&1 || fail "$(cat out)"
done
cd ../92c520c9
"$build/faultline" replay seeds corpus/violations --progress never >out || fail "$(cat out)"
grep -q '^[0-9]* files: [0-9]* reproduced$' out || fail "$(cat out)"
grep -A 2 'missing_span.seed ' out | grep -q 'now reports trace-completeness at event' || fail "$(cat out)"
"$build/faultline" merge joined corpus >out || [ $? = 1 ] || fail "$(cat out)"
grep -q '^fuzz  *6 runs  0 as expected  6 violated' out || fail "$(cat out)"
"$build/faultline" check fact_logs >out || fail "$(cat out)"
grep -q '^raft kv  holds  48 facts, 3 nodes' out || fail "$(cat out)"

cd ../3a7a8fac
"$build/faultline" replay seeds corpus/violations --progress never >out || fail "$(cat out)"
grep -qx '6 files: 6 reproduced' out || fail "$(cat out)"
"$build/faultline" merge joined corpus --sightings sightings.txtpb >out || [ $? = 1 ] || fail "$(cat out)"
grep -q '^fuzz  *10 runs  9 as expected  1 violated' out || fail "$(cat out)"

cd ../6f14f5dc
"$build/faultline" replay seeds corpus/violations --progress never >out || fail "$(cat out)"
grep -qx '6 files: 6 reproduced' out || fail "$(cat out)"
"$build/faultline" merge joined corpus --sightings sightings.txtpb >out || [ $? = 1 ] || fail "$(cat out)"
grep -q '^fuzz  *10 runs  9 as expected  1 violated' out || fail "$(cat out)"

cd ../f09f4312
"$build/faultline" replay seeds corpus/violations --progress never >out || fail "$(cat out)"
grep -qx '5 files: 5 reproduced' out || fail "$(cat out)"
"$build/faultline" replay corrected --progress never >out || :
grep -q '^  CHANGED .*availability' out || fail "$(cat out)"
grep -q CHANGELOG out || fail "$(cat out)"
"$build/faultline" merge joined corpus --sightings sightings.txtpb --baseline corpus >out || fail "$(cat out)"
grep -q '^fuzz  *10 runs  9 as expected  1 violated' out || fail "$(cat out)"

cd ../e2c34b20
"$build/faultline" replay seeds corpus/violations --progress never >out || fail "$(cat out)"
grep -qx '8 files: 8 reproduced' out || fail "$(cat out)"
"$build/faultline" merge joined corpus --sightings sightings.txtpb --baseline corpus >out || fail "$(cat out)"
grep -q '^fuzz  *20 runs  8 as expected  12 violated' out || fail "$(cat out)"
# The cause of a backend's lost span has a new name, and is still known.
"$build/faultline" fuzz small.txtpb volatile_votes --runs 20 --keep-going --shrink-events 100000 --corpus today \
  >out 2>&1 || [ $? = 1 ] || fail "$(cat out)"
"$build/faultline" merge both today --baseline corpus --sightings sightings.txtpb >out || :
grep -q '^baseline  *0 new causes, [2-9] known' out || fail "$(cat out)"
