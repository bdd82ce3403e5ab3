#!/bin/sh
# Checks the tests and build targets that tools/test selects, and its output. ctest is real, but the project is a mock.
#
#   selection.sh TREE
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p tools tests/suites tests/protocols build/release bin
cp "$1/tools/test" "$1/tools/stages.sh" tools
cp "$1/tests/suites/suites.cmake" "$1/tests/suites/label_slow.cmake" tests/suites
cp "$1/CMakePresets.json" .
touch tests/protocols/a_test.cc
echo ' 5 long' >tests/suites/slow.txt
echo '#!/bin/sh' >tools/bootstrap
printf '#!/bin/sh\necho "$*" >>built\n' >bin/cmake
chmod +x tools/bootstrap bin/cmake
for test in short:protocols_test long:sim_test storm:slow etcd:servers derived:mutants_test; do
  printf 'add_test(%s true)\nset_tests_properties(%s PROPERTIES LABELS %s)\n' "${test%:*}" "${test%:*}" "${test#*:}"
done >build/release/CTestTestfile.cmake
printf 'set(conformance_test_TESTS storm)\ninclude("%s")\n' "$work/tests/suites/label_slow.cmake" >>build/release/CTestTestfile.cmake

# runs TESTS TARGET ARGUMENT…
runs() {
  wanted=$1 target=$2
  shift 2
  : >built
  rm -f build/log/test.log
  PATH=$work/bin:$PATH sh tools/test "$@" >said
  ran=$(sed -n 's/^ *Start *[0-9]*: //p' build/log/test.log | sort | xargs)
  [ "$ran" = "$wanted" ] && grep -qw "$target" built && return
  echo "FAILED: tools/test $* ran \"$ran\" after: $(cat built)"
  exit 1
}
runs short quick_tests
if grep -e slow_tests -e servers_tests built; then exit 1; fi
runs 'derived etcd long short storm' servers_tests --all
runs 'long storm' slow_tests --suites slow
runs derived mutants_test --suites mutants
runs 'short storm' slow_tests --suites quick,slow -- -LE sim_test
runs 'short storm' conformance_test tests/protocols
runs etcd servers_tests etcd
runs etcd servers_tests --suites servers -- --quiet
runs long slow_tests '' -- -R long
runs short quick_tests ''
if tools/test --suites absent; then exit 1; fi

fail() {
  echo "FAILED: $1, in:"
  cat said
  exit 1
}
for number in $(seq 100); do echo "add_test(passes_$number true)"; done >>build/release/CTestTestfile.cmake
runs short quick_tests short -- --verbose
grep -q 'short .*Passed' said || fail "--verbose names no test"
PATH=$work/bin:$PATH sh tools/test >said
if grep -q passes_ said; then fail "it names tests that passed"; fi
grep -q '^100% tests passed, 0 tests failed out of 101$' said || fail "ctest's summary is missing"
tail -n 1 said | grep -q '^Total Test time' || fail "ctest's summary is not last"
echo 'add_test(breaks sh -c "echo its reason; false")' >>build/release/CTestTestfile.cmake
if PATH=$work/bin:$PATH sh tools/test >said; then fail "a failure gives status 0"; fi
grep -A 1 'breaks .*Failed' said | grep -q '^its reason$' || fail "the failure's output is missing"
[ "$(wc -l <said)" -lt 20 ] || fail "it prints too much"
