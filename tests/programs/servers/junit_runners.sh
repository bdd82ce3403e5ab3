#!/bin/sh
# CTest, Node.js and pytest write JUnit files. Passing, failing, skipped and absent tests each get their verdict.
#
#   junit_runners.sh PROGRAM
set -eu
if [ -z "${CI-}" ] && ! { command -v node && /usr/bin/python3 -m pytest --version; } >/dev/null 2>&1; then exit 77; fi
program=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir passing failing skipped none

echo 'add_test(ships true)' | tee passing/CTestTestfile.cmake >failing/CTestTestfile.cmake
echo 'add_test(pays false)' | tee skipped/CTestTestfile.cmake >>failing/CTestTestfile.cmake
echo 'set_tests_properties(pays PROPERTIES SKIP_RETURN_CODE 1)' >>skipped/CTestTestfile.cmake
: >none/CTestTestfile.cmake

echo 'require("node:test")("ships", () => {});' | tee passing/shop.test.js >failing/shop.test.js
echo 'require("node:test")("pays", () => { throw new Error("too late"); });' >>failing/shop.test.js
echo 'require("node:test").skip("pays", () => {});' >skipped/shop.test.js

echo 'def test_ships(): print("2 errors in 0.52s were retried")' | tee passing/test_shop.py >failing/test_shop.py
echo 'def test_pays(): assert False' >>failing/test_shop.py
printf 'import pytest\ndef test_pays(): pytest.skip()\n' >skipped/test_shop.py
printf 'class TestShop:\n  def __init__(self): pass\n' >none/test_shop.py

# gives STATUS TEXT FOLDER COMMAND…
gives() {
  expected=$1 text=$2 folder=$3 status=0
  shift 3
  (cd "$folder" && "$program" run -- "$@") >report 2>&1 || status=$?
  echo "$folder, $*: status $status"
  if [ "$status" -ne "$expected" ] || ! grep -q "$text" report || grep -q 'only the exit status' report; then
    cat report
    exit 1
  fi
}
judges() {
  gives 0 holds passing "$@"
  gives 1 'fails the test [^ ]*pays:' failing "$@"
  gives 2 'ran no test' skipped "$@"
  gives 2 'ran no test' none "$@"
}
judges ctest --output-junit results.xml
judges node --test --test-reporter=junit --test-reporter-destination=results.xml
judges /usr/bin/python3 -m pytest -qq --junitxml=results.xml
judges /usr/bin/python3 -m pytest -v -s

# A test that passes only in a retry has failed.
mkdir retried
echo 'add_test(pays sh -c "test -e tried || ! touch tried")' >retried/CTestTestfile.cmake
printf 'import os\ndef test_pays(): assert os.path.exists("tried") or os.mkdir("tried")\n' >retried/test_shop.py
retries() {
  gives 0 holds passing "$@"
  gives 1 'fails the test [^ ]*pays: it passes only when' retried "$@"
}
retries ctest --repeat until-pass:2 --output-junit results.xml
retries sh -c 'ctest --output-junit results.xml || ctest --rerun-failed --output-junit results.xml'
retries /usr/bin/python3 -m pytest --reruns 1 -v -s
gives 1 'fails a test: it passes only when' retried /usr/bin/python3 -m pytest --reruns 1 -q
echo '<testsuite><testcase classname="Cart" name="pays"><flakyFailure/></testcase></testsuite>' >retried/results
gives 1 'fails the test Cart.pays: it passes only when' retried cp results results.xml

# Two tests of Node.js differ only by their blocks.
mkdir blocks
names() {
  echo "const {describe, it} = require('node:test'), fail = () => { throw new Error('no'); };
    describe('cart', () => { $2; }); describe('shop', () => { $3; });" >blocks/shop.test.js
  gives 1 "fails the test [^:]*$1 > works" blocks node --test --test-reporter=junit --test-reporter-destination=results.xml
}
names cart 'it("works", fail)' 'it("works", () => {})'
names shop 'it("works", () => {})' 'it("works", fail)'
