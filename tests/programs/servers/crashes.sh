#!/bin/sh
# Optimised servers in C and Go crash in a thread, after a restart. The report names the function and its line, and
# the commands that faultline suggests open the core file there.
#
#   crashes.sh PROGRAM
set -eu
for tool in cc go gdb dlv; do
  if [ -z "${CI-}" ] && ! command -v "$tool" >/dev/null; then exit 77; fi
done
program=$(realpath "$1")
sources=$(realpath "$(dirname "$0")/crashes")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cc -O2 -g -pthread -o c_server "$sources/server.c"
GOCACHE=$work/cache go build -o go_server "$sources/server.go"
GOCACHE=$work/cache go build -ldflags '-s -w' -o stripped_server "$sources/server.go"

# reports COMMAND FRAME [VARIABLE]
reports() {
  cat >s.txtpb <<END
cluster { programs { nodes: 1 command: "./$1" env: "${3-A=b}" } }
faults { kind: "crash" params { key: "keeps" value: "all" } at: "1s" lasts: "1s" }
run { duration: "3s" }
END
  "$program" run s.txtpb --allow-programs --save s.seed | tee report
  grep -q "^    in $2:[0-9]*)$" report
}

# debugger ARGUMENTS: runs the debugger on the core file of the last report.
debugger() {
  event=$(sed -n 's/^core .* --break-at //p' report)
  "$program" replay s.seed --allow-programs --break-at "$event" 2>commands
  cat commands >&2
  sh -c "$(grep -m 1 '\.core$' commands) $1" 2>&1 | tee stack
}

for way in null assert; do
  reports "c_server $way" 'apply_entry (server.c'
  debugger '-nx -batch -ex backtrace'
  grep -q 'terminated with signal' stack
  grep -q '^#.* apply_entry ' stack
done
for way in null panic; do
  for traceback in single crash; do
    reports "go_server $way" 'main.applyEntry (server.go' "GOTRACEBACK=$traceback"
    printf 'stack\nexit\n' | debugger --allow-non-terminal-interactive
    grep -q ' in main.applyEntry' stack
  done
done
reports "stripped_server null" 'main.applyEntry (server.go'
