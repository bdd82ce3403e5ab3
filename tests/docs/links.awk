# Finds dead references. The input lists a tree: each line has a type, `f` for a file, and a path.
#
# A page's links must lead to a file in the tree, and to a heading of that file. Web addresses are not fetched.
# In a source tree, names must exist too: paths in a page's `code`, and pages that a comment or a message names.

BEGIN {
  top_folder = "^(\\.ci|docs|invariants|protocols|scenarios|sim|tests|tools)/"
  source_file = "(\\.(h|cc|proto|js|py|sh|awk|cmake|in|txt|txtpb|patch|yml)|(^|/)[^./]+)$"
  # These comments name a page that is not part of this project.
  allowed["tools/fuzzing/corpus.h", "README.md"]
  allowed["tools/inputs/traces/trace_content.h", "exporter/fileexporter/README.md"]
}

$1 == "f" || $1 == "d" { exists[substr($0, 3)] }
# The files of an earlier release stay as they were.
$1 == "f" && $2 !~ /^tests\/stored\/.*\// { files[++file_count] = substr($0, 3) }

END {
  has_sources = "tools" in exists
  for (i = 1; i <= file_count; ++i) {
    if (files[i] ~ /\.md$/) read_page(files[i])
    else if (has_sources && files[i] ~ source_file) read_source(files[i])
  }
  for (i = 1; i <= link_count; ++i) {
    if (!(link_target[i] in exists)) fail(link_place[i], "dead link: " link_text[i])
  }
  if (!page_count) fail(".", "no pages")
  print page_count + 0 " pages, " link_count + 0 " links, " name_count + 0 " names"
  exit failed
}

function fail(place, message) {
  print place ": " message
  failed = 1
}

function read_page(file,    line, number, fenced) {
  ++page_count
  while ((getline line <file) > 0) {
    ++number
    if (line ~ /^ *```/) fenced = !fenced
    else if (!fenced) read_prose(file, file ":" number, line)
  }
  close(file)
}

function read_prose(file, place, line,    target) {
  if (line ~ /^#+ /) add_anchor(file, line)
  while (match(line, /`[^`]*`/)) {
    target = substr(line, RSTART + 1, RLENGTH - 2)
    line = substr(line, 1, RSTART - 1) substr(line, RSTART + RLENGTH)
    if (has_sources) check_code(file, place, target)
  }
  if (sub(/^\[[^]]+\]: +/, "", line)) line = "](" line ")"
  while (match(line, /\]\([^)]*\)/)) {
    target = substr(line, RSTART + 2, RLENGTH - 3)
    line = substr(line, RSTART + RLENGTH)
    sub(/ .*/, "", target)
    if (target ~ /^[a-z]+:/) continue
    link_place[++link_count] = place
    link_text[link_count] = target
    link_target[link_count] = target ~ /^#/ ? file target : beside(file, target)
  }
}

# GitHub's rule: lower case, no punctuation, hyphens for spaces, and a number after a repeated heading.
function add_anchor(file, heading,    anchor, earlier) {
  sub(/^#+ +/, "", heading)
  gsub(/\]\([^)]*\)/, "", heading)
  gsub(/[^A-Za-z0-9_ -]/, "", heading)
  gsub(/ /, "-", heading)
  anchor = file "#" tolower(heading)
  earlier = headings[anchor]++
  exists[anchor (earlier ? "-" earlier : "")]
}

function check_code(file, place, code,    words, n, name) {
  for (n = split(code, words, /[ "'=]+/); n > 0; --n) {
    name = words[n]
    if (name !~ top_folder && name !~ /^[A-Za-z0-9_.\/-]+\.md$/) continue
    sub(/[:#].*/, "", name)
    # Of a pattern, only the folder before the first wildcard or placeholder must exist.
    sub(/\/[^\/]*[^A-Za-z0-9_.\/-].*/, "", name)
    if (name !~ /README|CMakeLists/) sub(/\/[^\/]*[A-Z].*/, "", name)
    check_name(file, place, name)
  }
}

function read_source(file,    line, number, before, name) {
  while ((getline line <file) > 0) {
    ++number
    if (!index(line, ".md")) continue
    gsub(/[a-z]+:\/\/[^ ]*/, "", line)
    for (before = ""; match(line, /[A-Za-z0-9_.\/-]*[A-Za-z0-9]\.md/);) {
      before = before substr(line, 1, RSTART - 1)
      name = substr(line, RSTART, RLENGTH)
      line = substr(line, RSTART + RLENGTH)
      if (name ~ /(^|\/)NAME\.md$/) continue  # a placeholder
      if (before ~ /(\/\/|#) |^(Source:| \*) / || name ~ /^docs\//) check_name(file, file ":" number, name)
    }
  }
  close(file)
}

# A name is relative to its file or to the root. A source's bare README is always that of its own folder.
function check_name(file, place, name) {
  ++name_count
  if ((file, name) in allowed || beside(file, name) in exists) return
  if (beside("", name) in exists && (name != "README.md" || file ~ /\.md$/)) return
  fail(place, "no such file: " name)
}

# Resolves `path` from the folder of `file`. A path that leaves the tree gives a name that no file has.
function beside(file, path,    parts, count, n, result) {
  if (path ~ /^\//) return "/"
  sub(/[^\/]*$/, "", file)
  count = split(file path, parts, "/")
  for (n = 1; n <= count; ++n) {
    if (parts[n] == "..") {
      if (!sub(/\/[^\/]*$/, "", result)) return "/"
    } else if (parts[n] != "." && parts[n] != "") result = result "/" parts[n]
  }
  return substr(result, 2)
}
