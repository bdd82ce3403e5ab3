#!/bin/sh
# A user's namespace may have the name of a shipped protocol. Builds the stored example in three such namespaces. If
# its symbols were ours too, the linker would silently keep one definition of each, for both protocols.
#
#   namespaces.sh BUILD      BUILD is the folder of a build of faultline
set -eu
build=$(CDPATH='' cd -- "$1" && pwd -P)
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
names='raft gossip two_phase_commit'

fail() {
  echo "FAILED: $1" >&2
  exit 1
}

# shipped PROGRAM PROTOCOL prints the protocol's parameters and the digest of one run.
shipped() {
  "$1" list "$2" && "$1" run swarm --protocol "$2" --seed 1 >report && grep '^ *digest ' report
}

cmake --install "$build" --prefix "$work/installed" >log || fail "$(cat log)"
printf '%s\n' 'cmake_minimum_required(VERSION 3.25)' 'project(names LANGUAGES CXX)' 'find_package(faultline REQUIRED)' \
  >CMakeLists.txt
for name in $names; do
  mkdir "$name"
  for file in ledger.h ledger.cc never_goes_back.cc; do
    sed "s/namespace ledger/namespace $name/; s/ledger::/$name::/g" "$here/e2c34b20/example/$file" >"$name/$file"
  done
  echo 'int backend, ring;' >>"$name/ledger.cc" # tools/bind.h leaves these names to the user
  echo "faultline_program($name $name/ledger.cc $name/never_goes_back.cc)" >>CMakeLists.txt
done
# Without optimisation nothing is inlined, so every function can collide.
cmake -B build -G Ninja -DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_FLAGS_RELEASE='-O0 -DNDEBUG' -DCMAKE_UNITY_BUILD=ON \
  -DCMAKE_PREFIX_PATH="$work/installed" >log || fail "$(cat log)"
cmake --build build >log || fail "$(tail -n 40 log)"

for name in $names; do
  "build/$name" list ledger --format json >out || fail "$name: list failed"
  [ "$(grep -o '"[^"]*","default"' out)" = '"pause","default"' ] || fail "$name: other parameters: $(cat out)"
  code=0
  "build/$name" fuzz "$here/e2c34b20/example/ledger.txtpb" --runs 200 --corpus "$name/found" --progress never >out || code=$?
  [ "$code" = 1 ] || fail "$name: fuzz gave $code: $(cat out)"
  grep -q 'VIOLATED  never-goes-back' out || fail "$name: $(cat out)"
  shipped "$build/faultline" "$name" >alone || fail "$name does not run in faultline"
  shipped "build/$name" "$name" >beside || fail "$name does not run beside the example"
  diff alone beside || fail "the example changed the shipped $name"
done
