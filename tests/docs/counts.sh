#!/bin/sh
# Compares the counts and lists in the manual's prose with the program and its source.
#
#   counts.sh PROGRAM TREE
# shellcheck disable=SC2016  # Markdown
set -eu
program=$(realpath "$1")
cd "$2"
export LC_ALL=C
status=0

# says PAGE TEXT. The text must stand there as whole words, on any number of lines.
says() {
  tr '\n' ' ' <"$1" | grep -qwF "$2" && return
  echo "$1: want \"$2\""
  status=1
}

count() { echo $#; }
listed() { "$program" list "$1" | wc -l; }

# Turns the lines c, a, b into "`a`, `b` and `c`".
enumerate() { sort | sed 's/.*/`&`/' | paste -sd ' ' | sed 's/ /, /g; s/\(.*\),/\1 and/'; }

says README.md "$(listed faults) kinds of faults and $(listed invariants) invariants"
says README.md "$(count docs/examples/libraft/defects/*.seed) defects"

of_libraft() { sed -n "/^### $1/,/^##/p" docs/examples/libraft/README.md | grep -c '^| `'; }
says docs/findings/defects.md \
  "$(of_libraft Safety) violations of safety, $(of_libraft Crashes) crashes and $(of_libraft Liveness) endless elections"

says docs/results.md "of $(count tests/mutants/*/Y*.patch)** bugs"
says docs/collectors/collector-model.md "Collector's $(grep -c '^ *{"[a-z_]*", Type::' scenarios/format/tier_policies.cc) types"
says docs/development/collector.md \
  "all $(sed -n '/ Cases() {$/,/^}/p' tests/tools/sizing/real_collector_test.cc | grep -c '^      {') cases"

says docs/servers/own-server.md "The built-in scenarios are $(basename -s .txtpb scenarios/programs/*.txtpb | enumerate)."

for page in docs/*.md docs/*/*.md; do
  [ "$page" = docs/README.md ] || says docs/README.md "${page#docs/}"
done
exit "$status"
