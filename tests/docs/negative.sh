#!/bin/sh
# Negative tests of links.sh and pages.sh: each plants one mistake in a small correct tree.
# shellcheck disable=SC2016  # the backticks are Markdown
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/tree
status=0

# plant FILE TEXT. In TEXT, `.MD` stands for the suffix of a page, which keeps links.sh from rejecting this script.
plant() {
  rm -rf "$tree"
  mkdir -p "$tree/docs" "$tree/tools"
  touch "$tree/README.md" "$tree/tools/a.h" "$work/outside.md"
  printf '# Run `--it`\n# Twice\n# Twice\n```sh\n# comment\n```\n' \
    >"$tree/docs/a.md"
  printf '%b\n' "$2" | sed 's/\.MD/.md/g' >"$tree/$1"
}

# fails MESSAGE CHECK ARGUMENT…
fails() {
  message=$1 check=$2
  shift 2
  if sh "$here/$check.sh" "$@" >"$work/output" 2>&1 || ! grep -qF "$message" "$work/output"; then
    echo "$check.sh did not fail with '$message':"
    cat "$work/output"
    status=1
  fi
}

accepts() { plant "$2" "$3" && sh "$here/$1.sh" "$tree"; }
rejects() { plant "$2" "$3" && fails "$4" "$1" "$tree"; }

accepts links README.md '[a](docs/a.MD#run---it) [b](docs/a.MD#twice-1) [c](docs/) [d](https://example.org) `f[0](x)`'
accepts links README.md '`tools/a.h` `tools/*.cc` `tools/NAME.h` `tools/<name>/b.h`'
accepts links tools/a.h '// See docs/a.MD, or any docs/NAME.MD.'
rejects links README.md '`tools/old.h`' 'no such file: tools/old.h'
rejects links README.md '[a](docs/a.MD) [`b`](docs/b.MD)' 'dead link: docs/b'
rejects links README.md '![a](a.png)' 'dead link: a.png'
rejects links README.md '[a]: b.png' 'dead link: b.png'
rejects links README.md '[a](docs/a.MD#comment)' '#comment'
rejects links README.md '[a](#twice)' 'dead link: #twice'
rejects links README.md '[a](../outside.MD)' 'dead link: ../outside'
rejects links README.md 'Run `sh tools/b.sh .`' 'no such file: tools/b.sh'
rejects links README.md '`tools/gone/*.h`' 'no such file: tools/gone'
rejects links README.md '`gone.MD`' 'no such file: gone'
rejects links tools/a.h 'int a;  // see tools/b.MD' 'no such file: tools/b'
rejects links tools/a.h 'Fail("see docs/b.MD");' 'no such file: docs/b'
rejects links tools/run '# README.MD says why.' 'no such file: README'
fails 'no pages' links "$tree/tools"

# This link works in the source tree, but its target is not installed.
accepts links ./docs/README.md '[a](../tools/a.h)'
cat >"$work/cmake_install.cmake" <<END
file(INSTALL "$tree/docs" DESTINATION "\${CMAKE_INSTALL_PREFIX}/share/doc/faultline")
END
fails 'dead link: ../tools/a.h' links --install "$work"

accepts pages README.md '```console\n$ faultline list\n\n    output\n```'
rejects pages README.md '```\noutput\n```' 'needs a language'
rejects pages README.md '```text\noutput\n```' 'needs a language'
rejects pages README.md 'It prints:\n\n    output' 'needs a fence'
rejects pages README.md '```console\noutput\n```' 'output without a command'
rejects pages README.md '```sh\n$ faultline list\n```' 'is not played'
rejects pages README.md '```sh' 'not closed'
table='| a | b |\n| --- | ---: |\n| 1 | 2 |'
accepts pages README.md "$table\n\n$table"
accepts pages README.md '```diagram\n|--write--|\n```'
rejects pages README.md "$table\n\n| 3 | 4 |" ':5: the row is not part of a table'
rejects pages README.md "$table\n\n| 3 | 4 |\n| 5 | 6 |\n\n$table" ':5: the row is not part of a table'
rejects pages README.md 'Text.\n| 3 | 4 |\nText.' ':2: the row is not part of a table'
accepts pages README.md "$(seq 120)"
rejects pages README.md "$(seq 121)" 'too many lines'
exit "$status"
