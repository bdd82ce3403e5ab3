#!/bin/sh
# Counts unclear prose in each file; prose.awk defines the three kinds. No count may differ from prose_counts.txt.
#
#   prose.sh TREE            check
#   prose.sh TREE FILE…      print the findings in these files, named from TREE
#   prose.sh TREE --lower    record the counts that fell; a count that rose still fails
#   prose.sh TREE --total    print the sum of each kind
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
cd "$1"
shift
recorded=tests/lint/prose_counts.txt
export LC_ALL=C

# Files of an earlier release stay as they were. prose.awk quotes the rejected words.
counts() {
  find ./*.md CMakeLists.txt .ci docs invariants protocols scenarios sim tests tools -path tests/stored -prune -o -type f \
    \( -name '*.md' -o -name '*.h' -o -name '*.cc' -o -name '*.proto' -o -name '*.js' -o -name '*.txtpb' -o -name '*.txt' \
    -o -name '*.patch' -o -name '*.sh' -o -name '*.awk' -o -name '*.py' -o -name '*.cmake' -o ! -name '*.*' \) \
    ! -name prose.awk -print 2>/dev/null | sed 's,^\./,,' | sort | xargs -r awk -f "$here/prose.awk" |
    awk -F ': ' '{ sub(/:[0-9]+$/, "", $1); files[$1]; ++count[$1, $2] }
      END { for (f in files) print f, count[f, "subject"] + 0, count[f, "long"] + 0, count[f, "reference"] + 0 }' | sort
}

# Reads the counts, and prints each file with a count that rose or, if $1 is 1, with one that fell.
differences() {
  awk -v recorded="$recorded" -v also_fallen="$1" '
    BEGIN { while ((getline line <recorded) > 0) if (line ~ /^[^#]/) { split(line, f, " "); before[f[1]] = line } }
    NF {
      split(before[$1], f, " ")
      if ($2 > f[2] + 0 || $3 > f[3] + 0 || $4 > f[4] + 0) print $1 ": more unclear prose; see: tests/lint/prose.sh . " $1
      else if ($0 != before[$1]) next
      delete before[$1]
    }
    END { if (also_fallen) for (file in before) print file ": less unclear prose; record it: tests/lint/prose.sh . --lower" }'
}

case ${1-} in
  '') wrong=$(counts | differences 1) ;;
  --total) wrong= && counts | awk '{ s += $2; l += $3; r += $4 } END { print "subject " s + 0 ", long " l + 0 ", reference " r + 0 }' ;;
  --lower)
    now=$(counts)
    wrong=$(printf '%s\n' "$now" | differences 0)
    [ -n "$wrong" ] || printf '# file, clauses without a subject, long sentences, references that nobody can open\n%s\n' "$now" >"$recorded"
    ;;
  *) wrong=$(awk -f "$here/prose.awk" "$@") ;;
esac
[ -z "$wrong" ] || {
  printf '%s\n' "$wrong"
  exit 1
}
