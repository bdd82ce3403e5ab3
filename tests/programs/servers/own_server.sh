#!/bin/sh
# Follows docs/own-server.md: its two files and three commands must find the lost write.
#
#   own_server.sh PROGRAM
set -eu
page=$(realpath "$(dirname "$0")/../../../docs/own-server.md")
program=$(realpath "$1")
if [ -z "${CI-}" ] && ! command -v redis-server >/dev/null; then exit 77; fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

block() { sed -n "/^\`\`\`$1/,/^\`\`\`\$/{/^\`/!p}" "$page"; }

mkdir bin
ln -s "$program" bin/faultline
block textproto >mine.txtpb
block python >mine.py
loop=client.py
"$program" list "$loop" >client.py
block sh | PATH=$work/bin:$PATH sh >out
cat out
for line in '^mine +holds' '> 1 fault, ' 'fsync.*everysec' 'n0 loses bytes .* of appendonlydir/'; do
  grep -Eq "$line" out || {
    echo "FAILED: no line matches /$line/"
    exit 1
  }
done
