#!/bin/sh
# Rejects symbols that a user's program might define too (docs/compatibility.md). The linker would silently keep one
# of two inline definitions. A symbol must be in a reserved namespace, or in the inline namespace `shipped`.
#
#   namespaces.sh NM OBJECT…
set -eu
nm=$1
shift
"$nm" --defined-only --extern-only "$@" | awk '
BEGIN {
  split("core facts foreign sim scenarios invariants consistency tools faultline absl google boost CLI pugi utf8 YAML " \
        "__gnu_cxx", names, " ")
  for (i in names) reserved[names[i]] = 1
}
# A nested name is N, qualifiers, and each part after its length (Itanium C++ ABI, 5.1.5).
sub(/^_Z(T[VIS]|GV)?Z*N[KVRO]*/, "", $3) && match($3, /^[0-9]+/) {
  ++seen
  size = substr($3, 1, RLENGTH) + 0
  outer = substr($3, RLENGTH + 1, size)
  if (outer in reserved || outer ~ /^TableStruct_/ || substr($3, RLENGTH + size + 1) ~ /^7shipped/ || told[outer]++) next
  printf "%s: write `namespace %s::inline shipped`\n", $3, outer
  rejected = 1
}
END {
  if (!seen) print "these objects have no symbols"
  exit rejected || !seen
}'
