# Follows a page in the current folder, as its reader would. Every fenced block is a step:
#
#   cpp, cmake, python, textproto
#                a whole file, which the comment in its first line names; without that comment, an excerpt that is no step
#   diff         "--- FILE", then a line that occurs once in the file after "-", and its new lines after "+"
#   console      commands after "$ ", which must exit with 0, and their output; a backslash continues a command
#
# In the output, a line "…" stands for any number of lines. Within a line, "…" stands for any text.
# The variable `skipped` may name languages whose blocks are no steps, as in "sh|json".

/^```/ {
  if (command != "") play()
  if (added != "") replace(substr(added, 2))
  added = ""
  if (file != "") close(file)
  file = ""
  block = block == "" ? $0 : ""
  next
}
block == "" || (skipped != "" && block ~ "^```(" skipped ")$") { next }
block ~ /^```(cpp|cmake|python|textproto)$/ {
  if (file == "") file = /^(#|\/\/) / ? $2 : "/dev/null"
  print >file
  next
}
block == "```diff" && /^--- / { file = $2; next }
block == "```diff" && /^-/ { old = substr($0, 2); next }
block == "```diff" && /^\+/ { added = added "\n" substr($0, 2); next }
block == "```console" && /^\$ / {
  if (command != "") play()
  command = substr($0, 3)
  next
}
command ~ /\\$/ { command = command "\n" $0; next }
command != "" { shown[++shown_count] = $0; next }
{ fail("cannot follow this line") }

END {
  if (failed) exit 1
  if (block != "" || !played) fail("want closed blocks and at least one command")
}

function fail(message) {
  print FILENAME ":" FNR ": " message
  failed = 1
  exit 1
}

function replace(new,    line, text, count) {
  while ((getline line <file) > 0) {
    count += line == old
    text = text (line == old ? new : line) "\n"
  }
  close(file)
  if (count != 1) fail("want the old line once in " file)
  printf "%s", text >file
  close(file)
}

function play(    status, line) {
  print "$ " command
  status = system("(" command ") </dev/null >../output 2>&1")
  for (output_count = 0; (getline line <"../output") > 0; output[++output_count] = line) print line
  close("../output")
  if (status != 0) fail("the command failed")
  if (!matches(1, 1)) fail("the page shows other output")
  command = ""
  shown_count = 0
  ++played
}

# The text that "…" replaces has any width, so a line with one may be aligned differently.
function describes(pattern, line,    parts, count, i, at) {
  if (!index(pattern, "…")) return pattern "" == line ""
  gsub(/ +/, " ", pattern)
  gsub(/ +/, " ", line)
  count = split("\n" pattern "\n", parts, "…")
  line = "\n" line "\n"
  for (i = 1; i <= count; ++i) {
    if (!(at = index(line, parts[i]))) return 0
    line = substr(line, at + length(parts[i]))
  }
  return 1
}

# Whether the shown lines from `s` on describe the output from line `o` on.
function matches(s, o) {
  for (; s <= shown_count && shown[s] != "…"; ++s) {
    if (o > output_count || !describes(shown[s], output[o++])) return 0
  }
  if (s > shown_count) return o > output_count
  for (; o <= output_count + 1; ++o) {
    if (matches(s + 1, o)) return 1
  }
  return 0
}
