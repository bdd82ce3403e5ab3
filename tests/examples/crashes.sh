#!/bin/sh
# Each kind of crash in an outside project is found, saved, shrunk and replayed, and gdb stops in its handler.
#
#   crashes.sh BUILD [BUILT]      BUILD is a build of faultline; BUILT, if given, one of the project in crashes/
set -eu
sh "$(dirname "$0")/../suites/python.sh" --version
project=$(CDPATH='' cd -- "$(dirname -- "$0")/crashes" && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
built=${2:-$work/build}
cd "$work"

fail() {
  echo "FAILED: $1" >&2
  tail -n 40 out errors >&2
  exit 1
}
# ends STATUS COMMAND…
ends() {
  want=$1 code=0
  shift
  "$@" >out 2>errors || code=$?
  [ "$code" = "$want" ] || fail "$*: want status $want, got $code"
}
# says PATTERN [FILE]
says() { grep -Eq -- "$1" "${2:-out}" || fail "want \"$1\" in ${2:-out}"; }
event_of() { sed -n 's/^  event: "\{0,1\}\([0-9]*\).*/\1/p' "$1"; }

# campaign BUG CAUSES: on two threads, and past every crash.
campaign() {
  ends 1 "$program" fuzz "$project/fragile.txtpb" --set "cluster.config.bug=$1" --corpus "$1" --seeds 1..12 --keep-going \
    --jobs 2 --shrink-events 400000 --format json --junit junit.xml
  python3 -c 'import json, xml.dom.minidom
[json.loads(line) for line in open("out", encoding="utf-8")]
xml.dom.minidom.parse("junit.xml")' || fail "$1: invalid JSON or XML"
  says '"runs":"12"'
  [ "$(find "$1/violations" -name smallest.seed | wc -l)" = "$2" ] || fail "$1: want $2 causes"
}

# finds BUG EXPLANATION [FUNCTION]
finds() {
  campaign "$1" 1
  says "$2" "$1/latest/explain.txt"
  [ "$1" = start ] || [ "$(event_of "$1/latest/smallest.seed")" -lt "$(event_of "$1/latest/first.seed")" ] ||
    fail "$1: not shrunk"
  ends 0 "$program" replay "$1/violations"
  says '2 reproduced'
  says "$2"
  [ $# = 2 ] || says "^    in fragile::$3"
  echo "$1: $(sed -n 's/^shrunk: //p' "$1/latest/smallest.seed")"
}

if [ $# = 1 ]; then
  ends 0 cmake --install "$1" --prefix "$work/installed"
  ends 0 cmake -S "$project" -B build -G Ninja -DCMAKE_PREFIX_PATH="$work/installed"
  ends 0 cmake --build build
fi

program=$built/fragile
finds throw 'throws ".* number [0-9]+" in its handler of Ping' Node::Misbehave
finds range 'throws "vector::_M_range_check' Node::Misbehave
finds check 'fails CHECK\(bug != Bug::kCheck\) at fragile.cc:[0-9]+ ' Node::Misbehave
finds assert 'fails assert\(bug != Bug::kAssert\)' Node::Misbehave
[ ! -s errors ] || fail "assert is noisy"
finds abort 'gets SIGABRT' Node::Misbehave
finds exit 'calls exit' Node::Misbehave
finds signal 'gets SIGSEGV' Node::Misbehave
finds recursion 'overflows its stack' Descend
finds stranger 'sends a message to n[0-9].*breaks the contract'
finds start 'in its handler of Start'
finds replay 'in its handler of Replay'
for bug in spin flood hoard; do finds $bug 'does not return' Node::Misbehave; done

# Two bugs in one handler are two causes, and shrinking keeps each.
campaign two 2
for cause in two/violations/*/; do
  for field in explanation signature; do
    grep -h "^  $field: " "$cause"/*.seed | grep -o 'fails CHECK.*' | sort -u >out
    [ "$(wc -l <out)" = 1 ] || fail "$cause: shrinking changed the $field of the crash"
  done
done

# Without the bug, its seed file is a regression test.
sed 's/"check"/"none"/' check/latest/smallest.seed >fixed.seed
ends 0 "$program" replay fixed.seed --expect holds
says FIXED

# A crash of an invariant is not the node's.
ends 70 "$program" run "$project/fragile.txtpb" --set cluster.config.bug=invariant
says 'your own invariant' errors

# No campaign survives a corrupted heap, but it must end and name the seed.
ends 70 "$program" fuzz "$project/fragile.txtpb" --set cluster.config.bug=heap --corpus heap --seeds 5..5 --jobs 2
says 'in the run of seed 5,' errors

program=$built/fragile_debug
finds overrun 'misuses memory' Node::Misbehave
finds copy 'misuses memory' Node::Misbehave
finds overflow 'undefined behaviour \(signed-integer-overflow\) at fragile.cc' Node::Misbehave
ends 0 "$program" replay throw/violations check/violations recursion/violations # as the optimised build recorded them
ends 0 "$program" --version
says unoptimised

# The report's command stops in the handler, with the message of that event.
ends 1 "$program" run "$project/fragile.txtpb" --set cluster.config.bug=throw --save saved.seed
says unoptimised errors
number=$(sed -n 's/^  n[0-9] throws.* number \([0-9]*\).*/\1/p' out)
ends 0 sh -c "$(sed -n "s/^debug  *gdb \(.*\) --args/gdb -nx -batch \1 -ex 'frame' -ex 'print ping' --args/p" out)"
says '^#0 .*fragile::Node::On '
says "\{number = $number\}"

# A sync has no handler, so the debugger stops in the one that wrote.
ends 0 "$program" replay saved.seed --recording events
sync=$(awk '/ sync/ { print $1; exit }' events)
ends 0 gdb -nx -batch -ex run -ex step -ex frame --args "$program" replay saved.seed --break-at "$sync"
says '^#0 .*fragile::Node::On .*request='

ends 0 "$program" replay saved.seed --break-at 0
says 'no debugger is attached' errors
ends 3 "$program" replay saved.seed --break-at 1000000
says 'want an event up to' errors
