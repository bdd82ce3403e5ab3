#!/bin/sh
# Builds the example against an installed faultline, and follows the steps of its README.
#
#   try.sh BUILD      BUILD is the folder of a build of faultline
set -eu
build=$1
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
source=$(CDPATH='' cd -- "$here/../.." && pwd -P)
work=$(mktemp -d)
server=
trap 'if [ -n "$server" ]; then kill "$server"; fi; rm -rf "$work"' EXIT
. "$here/ports.sh"

fail() {
  echo "FAILED: $1" >&2
  exit 1
}
# says TEXT FILE
says() { grep -q -- "$1" "$2" || fail "want \"$1\" in: $(cat "$2")"; }

cmake --install "$build" --prefix "$work/installed" >"$work/install.log" || fail "$(cat "$work/install.log")"
cp -r "$here/../../docs/examples/ledger" "$work/example"
cd "$work/example"
cmake -S . -B build -G Ninja -DCMAKE_BUILD_TYPE=Release -DCMAKE_PREFIX_PATH="$work/installed" >"$work/log" ||
  fail "$(cat "$work/log")"
cmake --build build >"$work/log" || fail "$(tail -40 "$work/log")"

# Built from source, faultline is a subproject and must not change the project's flags. Compile one file only, for
# speed.
cmake -S . -B part -G Ninja -DCMAKE_DISABLE_FIND_PACKAGE_faultline=ON -DFETCHCONTENT_SOURCE_DIR_FAULTLINE="$source" \
  -DCMAKE_EXPORT_COMPILE_COMMANDS=ON >"$work/log" 2>&1 || fail "$(cat "$work/log")"
cmake --build part --target CMakeFiles/ledger_node.dir/never_goes_back.cc.o >"$work/log" || fail "$(tail -40 "$work/log")"
grep 'ledger_node.dir/never_goes_back' part/compile_commands.json >"$work/out"
if grep -q -e '-W[a-z]' "$work/out"; then fail "faultline's warning flags leak into another project: $(cat "$work/out")"; fi

# Both the built-in protocols and the new one are listed.
build/ledger list protocols >"$work/out"
says '^raft' "$work/out"
says '^ledger' "$work/out"
build/ledger list invariants >"$work/out"
says '^never-goes-back' "$work/out"

# Found, shrunk and explained by three commands.
code=0
build/ledger fuzz ledger.txtpb --runs 200 --progress never >"$work/out" || code=$?
[ "$code" = 1 ] || fail "fuzz exited with status $code: $(cat "$work/out")"
says 'VIOLATED  never-goes-back' "$work/out"
build/ledger explain found/latest/smallest.seed >"$work/out" || fail "explain: $(cat "$work/out")"
says 'n0 crashes' "$work/out"
says 'after it had been at' "$work/out"
says 'necessary' "$work/out"
build/ledger replay found/violations >"$work/out" || fail "replay: $(cat "$work/out")"
says 'REPRODUCED' "$work/out"

# The property fails too. It writes a seed file, and prints a command that fails in the same way.
code=0
RC_PARAMS='seed=20260101' build/ledger_properties >"$work/out" 2>&1 || code=$?
[ "$code" = 1 ] || fail "the property test exited with status $code: $(cat "$work/out")"
says 'never-goes-back' "$work/out"
says '^wrote .*[.]seed' "$work/out"
again=$(sed -n 's/^replay  *//p' "$work/out")
if sh -c "$again" >"$work/out" 2>&1; then fail "the property holds in its replay: $again"; fi
says '^replayed ' "$work/out"
says 'never-goes-back' "$work/out"

# Real processes have the same bug: n1 learns a number from n0, and is then restarted alone.
ask() { curl -s --retry 8 --retry-all-errors "localhost:$ports$1/request" -d "$2"; }
serve() {
  build/ledger_server --facts "$@" 2>>"$work/servers" &
  server=$!
}
stop() {
  kill "$server"
  wait "$server" || fail "$(cat "$work/servers")"
  server=
}
# after_restart NUMBER
after_restart() {
  rm -rf data
  serve --local 3 --listen "${ports}0"
  [ "$(ask 0 7)" = 7 ] || fail "$(cat "$work/servers")"
  until [ "$(ask 1 0)" != 0 ]; do sleep 0.1; done
  stop
  serve --id 1 --peers "${ports}3,${ports}4,${ports}5" --listen "${ports}1" --data data/n1
  [ "$(ask 1 3)" = "$1" ] || fail "want $1 after a restart: $(cat "$work/servers")"
  stop
}
after_restart 3
code=0
build/ledger check data >"$work/out" || code=$?
[ "$code" = 1 ] || fail "check exited with status $code: $(cat "$work/out")"
says 'n1 is at 3 after it had been at 7' "$work/out"

# With the bug fixed, every check passes.
sed -i 's/^    number = m.number;.*/    Replay(Raised{m.number}); env.Write(Raised{m.number});/' ledger.h
cmake --build build >"$work/log" || fail "$(tail -40 "$work/log")"
build/ledger replay found/violations --expect holds >"$work/out" || fail "after the fix: $(cat "$work/out")"
build/ledger fuzz ledger.txtpb --runs 200 --progress never >"$work/out" || fail "$(cat "$work/out")"
RC_PARAMS='seed=20260101' build/ledger_properties >"$work/out" 2>&1 || fail "$(cat "$work/out")"
build/ledger_conformance >"$work/out" 2>&1 || fail "$(cat "$work/out")"
after_restart 7
build/ledger check data >"$work/out" || fail "$(cat "$work/out")"
