#!/bin/sh
# Follows docs/tutorial.md and the guide to backends against an installed faultline. tutorial.awk defines the steps.
#
#   tutorial.sh [BUILD]      without BUILD, faultline must be installed already
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
work=$(mktemp -d)
trap 'cat "$work"/reader.*/pid 2>/dev/null | xargs -r kill || :; rm -rf "$work"' EXIT

follow() (cd "$(mktemp -d "$work/reader.XXXXXX")" && awk -f "$here/tutorial.awk" "$1")

cat >"$work/right" <<'END'
```cpp
// a.cc
old
last
```
```diff
--- a.cc
-old
+new
```
```console
$ cat a.cc
…
new
last
$ echo 'one   two' \
    three
one … three
```
END
follow "$work/right" >/dev/null

# rejects EDIT MESSAGE: a negative test
rejects() {
  sed "$1" "$work/right" >"$work/wrong"
  if follow "$work/wrong" >"$work/log" || ! grep -q "$2" "$work/log"; then
    echo "FAILED: after $1, want \"$2\": $(cat "$work/log")"
    exit 1
  fi
}
rejects 's/^new/ne/' 'other output'
rejects '/^…$/d' 'other output'
rejects '15d' 'other output'
rejects 's/cat a.cc/&; false/' 'command failed'
rejects 's/^-old/-gone/' 'old line'
rejects 's/console/sh/' 'cannot follow'
rejects 's/^one …/ne …/' 'other output'
rejects 's/… three/… thre/' 'other output'
rejects 's/… three/… four … three/' 'other output'
rejects '11,19d' 'at least one command'

if [ $# -gt 0 ]; then
  cmake --install "$1" --prefix "$work/installed" >/dev/null
  export CMAKE_PREFIX_PATH="$work/installed"
fi
unset GITHUB_ACTIONS # it adds annotations to the output
. "$here/../examples/ports.sh"
sed "s/\\b830\\([0-2]\\)\\b/$ports\\1/g" "$here/../../docs/tutorial.md" >"$work/tutorial.md"
follow "$work/tutorial.md"
follow "$here/../../docs/collectors/own-backend.md"
