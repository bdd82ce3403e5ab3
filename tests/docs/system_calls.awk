# Prints the tables of docs/servers/system-calls.md. The input is the sources of sim/programs/, named from that folder.
#
# A function Add…Calls fills the kernel's table. Each of its statements names calls as SYS_NAME, or loops over an array
# of them. The seccomp filter names the calls that it leaves to the real kernel as SCMP_SYS(NAME).

FNR == 1 { is_repeated = seen[FILENAME]++ }
is_repeated { next }
{ sub(/ *\/\/.*/, "") }

FILENAME ~ /generate\.cc$/ {
  if (/allow\(/) assign($0, /, \{\}\)/ ? "always" : "for some arguments", passed)
  next
}

/^constexpr std::array k[A-Za-z]+\{SYS_/ {
  array = $3
  sub(/\{.*/, "", array)
}
array != "" {
  arrays[array] = arrays[array] $0
  if (/;$/) array = ""
  next
}

/^void (sim::programs::)?Add[A-Za-z]+Calls\(CallTable& table\) \{$/ { inside = 1; next }
/^\}/ { inside = 0 }
inside {
  statement = statement $0
  depth += gsub(/\{/, "") - gsub(/\}/, "")
  if (depth == 0 && /; *$|^ *$/) {
    read_statement(statement)
    statement = ""
  }
}

END {
  if (failed) exit 1
  print_table("Simulated", "source in the simulated kernel", answers, "\\.cc`$")
  print ""
  print_table("Refused", "error", answers, "^`E")
  print ""
  print_table("Left to the real kernel", "when", passed, ".")
}

function read_statement(text,    name, row) {
  for (name in arrays) if (index(text, ": " name ")")) text = text arrays[name]
  # One statement adds the forms for a path, a link and a descriptor.
  if (text ~ /AddAttributeFamily/ && match(text, /SYS_[a-z]+/)) {
    name = substr(text, RSTART + 4, RLENGTH - 4)
    text = text " SYS_l" name " SYS_f" name
  }
  if (text ~ /table\[/ && text !~ /SYS_/) {
    print FILENAME ":" FNR ": cannot tell which call this statement adds" >"/dev/stderr"
    failed = 1
  }
  row = "sim/programs/" FILENAME
  if (match(text, /AlwaysReturns<-E[A-Z]+|Result \{ return -E[A-Z]+/)) {
    row = substr(text, RSTART, RLENGTH)
    sub(/.*-/, "", row)
  }
  assign(text, "`" row "`", answers)
}

function assign(text, row, rows,    name) {
  gsub(/SCMP_SYS\(/, "SYS_", text)
  for (; match(text, /SYS_[a-z0-9_]+/); text = substr(text, RSTART + RLENGTH)) {
    name = substr(text, RSTART + 4, RLENGTH - 4)
    rows[name] = row
  }
}

function print_table(title, heading, rows, wanted,    name, lines, count, i, cell, previous, place, text) {
  for (name in rows) {
    if (rows[name] !~ wanted) continue
    for (i = ++count; i > 1 && lines[i - 1] > rows[name] "\t" name; --i) lines[i] = lines[i - 1]
    lines[i] = rows[name] "\t" name
  }
  for (i = 1; i <= count; ++i) {
    split(lines[i], cell, "\t")
    # A long list continues in another row.
    place = cell[1] == previous ? (place + 1) % 24 : 0
    text = text (place ? ", " : " |\n| " cell[1] " | ") "`" cell[2] "`"
    previous = cell[1]
  }
  printf "## %s\n\n| %s | calls |\n| --- | ---%s |\n", title, heading, text
}
