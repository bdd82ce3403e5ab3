#!/bin/sh
# Builds the project of docs/guides/property-tests.md against an installed faultline. Its property must hold, and then
# fail without fsync as the guide says.
#
#   property_guide.sh BUILD
# shellcheck disable=SC2016  # Markdown
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
docs=$here/../../docs
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cmake --install "$1" --prefix "$work/installed" >/dev/null
cd "$work"

says() { grep -q -- "$1" out || { cat out && echo "FAILED: want \"$1\"" && exit 1; }; }
block() { sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/p" "$docs/guides/property-tests.md" | sed '/^```/d'; }
block cpp >collectors_test.cc
block cmake >CMakeLists.txt
sed -n "/^\\$ cat >collectors.txtpb/,/^END/p" "$docs/getting-started.md" | sed '1d; $d' >collectors.txtpb
cmake -S . -B build -G Ninja -DCMAKE_PREFIX_PATH="$work/installed" >/dev/null
cmake --build build
build/collectors_test

sed -i 's/nodes: 3/& disk { write_back: "30s" }/' collectors.txtpb
build/collectors_test >out 2>&1 || :
cat out
says 'FAILED  . Collectors.KeepEverySpan'
says 'acknowledges the span'
says '^replay .*--gtest_filter=Collectors.KeepEverySpan'
again=$(sed -n 's/^replay  *//p' out)
sh -c "$again" >out 2>&1 || :
says '^replayed '
says 'VIOLATED  *trace-completeness'
installed/bin/faultline replay collectors-*.seed >out
says REPRODUCED
