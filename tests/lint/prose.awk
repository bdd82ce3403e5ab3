# Finds three kinds of unclear prose, and prints a line "FILE:LINE: KIND: TEXT" for each finding. prose.sh runs it.
#
#   subject     a clause that has "who", "whoever", "what" or "that which" in place of a noun
#   long        a sentence of more than 30 words; a code span counts as one word
#   reference   a private document, the number of a mutant without the word "mutant", or a link to a missing file
#
# It reads Markdown outside code blocks, comments, the headers of patches, and the strings of the product's C++.

BEGIN {
  most_words = 30
  # After these verbs, "what" or "who" begins an indirect question, which is plain English.
  asking = "^(ask|check|choose|decide|describe|explain|know|learn|list|print|record|report|say|see|show|tell)s?$"
  # After any other word, "who" begins a relative clause about that word.
  no_noun = "^(|all|and|as|but|by|for|from|if|is|not|of|on|only|or|since|so|than|that|then|those|to|when|with)$"
}

function report(kind, text) { printf "%s:%d: %s: %s\n", file, first_line, kind, substr(text, 1, 100) }

function check_subjects(sentence,    words, count, i, word, before, raw) {
  if (sentence ~ /\?$/) return
  count = split(tolower(sentence), words, " ")
  for (i = 1; i <= count; ++i) {
    word = raw = words[i]
    gsub(/[^a-z]/, "", word)
    if (word == "whoever" || (word == "which" && before == "that") || (word == "what" && before !~ asking) ||
        (word ~ /^(who|whom)$/ && before ~ no_noun)) report("subject", sentence)
    before = raw ~ /[;:]$/ ? "" : word
  }
}

function check_references(text,    rest) {
  if (text ~ /[Ff]ounding (document|definition)|Theorem 1\.1|design\.md|\.\.\/shared/) report("reference", text)
  if (file ~ /^tests\/mutants\//) return # the tables there explain the numbers
  rest = " " text " "
  gsub(/[Mm]utants?( +[BFM][0-9]+[a-z]?,?( and)?)+/, "", rest)
  while (match(rest, /[ (][BFM][0-9][0-9][0-9]?[a-z]?[ ,.;:)"]/)) {
    report("reference", text)
    rest = substr(rest, RSTART + RLENGTH - 1)
  }
}

function check_links(text,    target, folder) {
  folder = file
  sub(/[^\/]*$/, "", folder)
  while (match(text, /\]\([^)#]*[)#]/)) {
    target = substr(text, RSTART + 2, RLENGTH - 3)
    text = substr(text, RSTART + RLENGTH)
    if (target ~ /^[A-Za-z0-9_.\/-]+$/ && system("test -e " folder target) != 0) report("reference", "no file " target)
  }
}

function end_paragraph(    sentences, count, i, words) {
  if (paragraph == "") return
  if (kind_of_file == "page") check_links(paragraph)
  gsub(/`[^`]*`/, "CODE", paragraph)
  gsub(/\]\([^)]*\)/, "]", paragraph)
  gsub(/[.?!][)*"]* /, "&\n", paragraph)
  count = split(paragraph, sentences, " \n")
  for (i = 1; i <= count; ++i) {
    check_subjects(sentences[i])
    check_references(sentences[i])
    words = sentences[i] " "
    if (gsub(/[A-Za-z0-9][^ ]* /, "", words) > most_words) report("long", sentences[i])
  }
  paragraph = ""
}

function add(text) {
  sub(/^[ \t]+/, "", text)
  if (text == "" || text ~ /^([*-]|[0-9]+\.) /) end_paragraph()
  if (text == "") return
  if (paragraph == "") first_line = FNR
  paragraph = paragraph == "" ? text : paragraph " " text
}

function alone(text) {
  end_paragraph()
  add(text)
  end_paragraph()
}

function read_page(line,    cells, count, i) {
  if (line ~ /^ *```/) in_block = !in_block
  if (in_block || line ~ /^ *```/) return end_paragraph()
  if (line ~ /^#/) return alone(line)
  if (line !~ /^ *\|/) return add(line)
  gsub(/\\\|/, "/", line)
  count = split(line, cells, "|")
  for (i = 1; i <= count; ++i) alone(cells[i])
}

# An indented line of a comment is a row of a table, a step or an example, and stands alone.
function read_source(line, marker,    text) {
  if (match(line, "^[ \t]*" marker "( |$)")) {
    text = substr(line, RLENGTH + 1)
    return text ~ /^  / ? alone(text) : add(text)
  }
  end_paragraph()
  if (match(line, " " marker " ")) {
    text = substr(line, RSTART + RLENGTH)
    line = substr(line, 1, RSTART)
    alone(text)
  }
  if (file ~ /^tests\// || file !~ /\.(h|cc)$/) return
  gsub(/\\./, " ", line)
  while (match(line, /"[^"]*"/)) {
    text = substr(line, RSTART + 1, RLENGTH - 2)
    line = substr(line, RSTART + RLENGTH)
    if (text ~ / /) alone(text)
  }
}

FNR == 1 {
  end_paragraph()
  file = FILENAME
  in_block = in_difference = 0
  kind_of_file = file ~ /\.md$/ ? "page" : file ~ /\.patch$/ ? "patch" : file ~ /\.(h|cc|proto|js)$/ ? "//" : "#"
}
kind_of_file == "page" { read_page($0) }
kind_of_file == "patch" {
  if ($0 ~ /^(--- |diff )/) in_difference = 1
  if (!in_difference) alone($0)
}
kind_of_file == "//" || kind_of_file == "#" { read_source($0, kind_of_file) }
END { end_paragraph() }
