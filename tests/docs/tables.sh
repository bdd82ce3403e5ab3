#!/bin/sh
# Generates the manual's reference tables from the program and its source, and fails if a page is out of date.
#
#   tables.sh PROGRAM TREE [--write]
#
# A table stands between the lines <!-- table:NAME --> and <!-- end --> of the page NAME.md.
# shellcheck disable=SC2016  # awk programs and Markdown
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
program=$1
tree=$2
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export LC_ALL=C

# Turns lines "NAME  TEXT" into a table with these two headings.
two_columns() {
  printf '| %s | %s |\n| --- | --- |\n' "$1" "$2"
  sed 's/|/\\|/g; s/^\([^ ]*\)  *\(.*\)/| `\1` | \2 |/'
}

# Joins the lines into which the help wraps a description.
commands() {
  awk '
    /^[A-Z].*:$/ && !/^(Options|Examples):/ { inside = 1; next }
    !/^ / { inside = 0 }
    inside { first = /^  [^ ]/; $1 = $1; text = text (text == "" ? "" : first ? "\n" : " ") $0 }
    END { print text }' | two_columns command purpose
}

# One table for each folder. The program prints neither folders nor facts, so these come from the registrations.
invariants() {
  awk -v sources="$tree/invariants" '
    FILENAME ~ /\/workloads\/[a-z_]*\.cc$/ {
      for (part = split($0, quoted, "\"") - 1; part > 0; part -= 2) of_workload[quoted[part]] = 1
      next
    }
    FILENAME != "-" {
      if (/kTraits = .*kBackstop/) backstop = FILENAME
      if (/^REGISTER_INVARIANT\(/ || call != "") call = call $0
      if (call !~ /\);$/) next
      split(call, quoted, "\"")
      name = quoted[2]
      if (backstop == FILENAME) mark[name] = " *(backstop)*"
      depth = split(FILENAME, path, "/")
      family[name] = path[depth - 1]
      if (family[name] != families[count]) families[++count] = family[name]
      for (; match(call, /facts::[A-Za-z0-9]+/); call = substr(call, RSTART + RLENGTH))
        facts[name] = facts[name] ", `" substr(call, RSTART + 7, RLENGTH - 7) "`"
      call = ""
      next
    }
    !($1 in facts) && $1 in of_workload {
      if (families[count] != "workloads") families[++count] = "workloads"
      family[$1] = "workloads"
      facts[$1] = ", `CallBegan`, `CallEnded`"
    }
    !($1 in facts) { print sources ": no file registers facts for " $1 >"/dev/stderr"; exit 1 }
    {
      gsub(/\|/, "\\|")
      split($0, cell, /  +/)
      source = substr(cell[3], 2, length(cell[3]) - 2)
      rows[family[$1]] = rows[family[$1]] "| `" $1 "` | " cell[2] mark[$1] " | " source " | " substr(facts[$1], 3) " |\n"
      delete family[$1]
    }
    END {
      for (name in family) { print sources ": the program does not list " name >"/dev/stderr"; exit 1 }
      for (i = 1; i <= count; ++i) {
        printf "%s## %s%s\n\n", (i > 1 ? "\n" : ""), toupper(substr(families[i], 1, 1)), substr(families[i], 2)
        printf "| name | statement | source | facts |\n| --- | --- | --- | --- |\n%s", rows[families[i]]
      }
    }' "$tree"/invariants/*/*.cc -
}

# The program does not print its system calls. system.cc comes first, because the kernel lets other files override it.
system_calls() (
  cd "$tree/sim/programs"
  awk -f "$here/system_calls.awk" kernel/system.cc kernel/*.cc files/*.cc net/*.cc tracer/build_time/generate.cc
)

# The options of each command, without those that all of them share.
options() {
  "$program" --help | commands | sed -n 's/^| `\([a-z]*\)`.*/\1/p' | while read -r command; do
    printf '## %s\n\n```help\n' "$command"
    "$program" help "$command" | grep -Ev '^  (-h,--help|--(color|progress|quiet|format) )' |
      sed '/^Output:$/{N;/\n$/d;}; s/ *$//' | cat -s
    printf '```\n\n'
  done | sed '$d'
}

table() {
  case $1 in
    commands) "$program" --help ;;
    options) ;;
    system-calls) ;;
    *) "$program" list "$1" ;;
  esac >"$scratch/output"
  case $1 in
    commands) commands ;;
    options) options ;;
    fields) printf '```textproto\n%s\n```\n' "$(cat)" ;;
    faults) two_columns kind summary ;;
    invariants) invariants ;;
    protocols) two_columns protocol summary ;;
    system-calls) system_calls ;;
  esac <"$scratch/output"
}

status=0
for path in reference/commands reference/options reference/fields reference/faults reference/invariants \
  protocols/protocols servers/system-calls; do
  name=${path#*/}
  page=$tree/docs/$path.md
  table "$name" >"$scratch/table"
  if ! grep -Eq '^(\| `|Usage: |cluster )' "$scratch/table"; then
    echo "$program lists no $name"
    status=1
  elif ! awk -v marker="<!-- table:$name -->" '
    NR == FNR { table = table $0 "\n"; next }
    $0 == "<!-- end -->" { inside = 0 }
    !inside
    $0 == marker { print "\n" table; inside = 1; ++found }
    END { exit inside || found != 1 }' "$scratch/table" "$page" >"$scratch/page"; then
    echo "docs/$path.md: want one line <!-- table:$name -->, and <!-- end --> after it"
    status=1
  elif [ "${3-}" = --write ]; then
    cmp -s "$scratch/page" "$page" || cat "$scratch/page" >"$page"
  elif ! diff "$page" "$scratch/page"; then
    echo "docs/$path.md: the table is out of date: run tests/docs/tables.sh $program $tree --write"
    status=1
  fi
done
exit "$status"
