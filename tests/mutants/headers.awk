# Checks the names, the headers and the changed paths of one protocol's patches. Prints a line for each mistake.
# lint.sh checks what needs other files.
function reject(why) { print patch ": " why }

function finish(    count, ids, i, name, words) {
  if (patch == "") return
  name = patch
  sub(/.*\//, "", name)
  if (name !~ /^[A-Z][0-9]+[a-z]?_[a-z0-9_]+\.patch$/)
    reject("want a name such as F01_step_down_clears_vote.patch: an id, then a description of the bug")
  split("Id Breaks Source", words, " ")
  for (i = 1; i in words; ++i) {
    if (field[words[i]] == "") reject("want a line \"" words[i] ": …\" before the diff")
  }
  count = split(field["Id"], ids, / *, */)
  for (i = 1; i <= count; ++i) {
    if (ids[i] !~ /^[A-Z][0-9]+[a-z]?$/) reject("\"Id: " ids[i] "\": want ids such as F01, B21")
  }
  if (index(name, ids[1] "_") != 1) reject("the file name must begin with the first id, " ids[1])
  if (field["Told"] != "" && field["Story"] !~ /[^ ,]/)
    reject("\"Told: …\" means that only conversations detect the bug: want a line \"Story: …\"")
  if (field["Told"] != "" && field["Harmless"] != "")
    reject("\"Told: …\" and \"Harmless: …\" contradict each other: want one of them")
  if (field["Sample"] == "yes") ++samples
  else if (field["Sample"] != "") reject("\"Sample: …\": want yes, or no such line")
}

FNR == 1 {
  finish()
  patch = FILENAME
  is_header = 1
  split("", field)
}
/^(---|diff) / { is_header = 0 }
is_header && /^(Id|Breaks|Source|Hunts|Story|Harmless|Told|Limit|Sample): / {
  word = value = $0
  sub(/:.*/, "", word)
  sub(/^[^:]*: */, "", value)
  if (word in field) reject("\"" word "\" appears twice: join the values in one line, separated by a comma")
  field[word] = value
  next
}
is_header && $0 != "" {
  reject("\"" $0 "\" in the header: want Id, Breaks, Source, Hunts, Story, Harmless, Told, Limit or Sample, a colon, and one line")
}
/^\+\+\+ b\// && $2 !~ /^b\/protocols\// { reject("changes " substr($2, 3) ": a mutant may change only files in protocols/") }

END {
  finish()
  sub(/\/[^\/]*$/, "", patch)
  if (samples > 2) reject(samples " patches have \"Sample: yes\": want 2 at most, since every test run builds them")
}
