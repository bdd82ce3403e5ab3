# Turns a hunter's output for one mutant into one row of the table.
#
#   awk -v id=… -v title=… -v harmless=… -v told=… -v limit=… -v control=0|1 -f row.awk RESULT
#
# The row is preceded by a rank and a tab. Rank 0 needs work, 1 survives as expected, and 2 is killed.

function value(word) { return substr($word, index($word, "=") + 1) }

# Counts the occurrences of each word, and keeps the words in order of first occurrence.
function count(list, word) {
  if (!((list, word) in times)) order[list, ++length_of[list]] = word
  ++times[list, word]
}
function text(list,  i, all, word) {
  for (i = 1; i <= length_of[list]; ++i) {
    word = order[list, i]
    all = all (i == 1 ? "" : ", ") word (length_of[list] > 1 && list != "fail" && list != "pass" ? " (" times[list, word] ")" : "")
  }
  return all
}

# Insertion sort, since there are few hunts. A hunt without a kill sorts last.
function keep_sorted(runs,  i) {
  for (i = ++hunts; i > 1 && sorted[i - 1] > runs; --i) sorted[i] = sorted[i - 1]
  sorted[i] = runs
}
function median(  middle) {
  middle = int((hunts + 1) / 2)
  return middle > killed ? "more than " most : sorted[middle]
}

$1 == "hunt" {
  runs = value(5)
  cpu += value(7)
  if (value(3) == "nobody") {
    if (runs + 0 > most) most = runs + 0
    keep_sorted(1e12)
  } else {
    ++killed
    count("killer", value(3))
    count("scenario", value(4))
    keep_sorted(runs + 0)
  }
}
$1 == "proof" && $4 != "untold=" { untold = substr($0, index($0, "untold=") + length("untold=")) }
$1 == "format" && $3 == "agrees=no" { misjudged = substr($0, index($0, "what=") + length("what=")) }
$1 == "story" { count(value(3) == "fails" ? "fail" : "pass", value(2)) }

function remark() {
  rank = 0
  if (hunts == 0) return "WORK TO DO: the mutant was not hunted"
  if (control && (killed || length_of["fail"])) return "WORK TO DO: the control failed, so the protocol itself has a bug"
  if (harmless != "" && killed) return "WORK TO DO: a hunt killed the mutant, so remove `Harmless: " harmless "`"
  if (!control && length_of["pass"]) return "WORK TO DO: the mutant passes the conversation " text("pass")
  if (told != "" && killed) return "WORK TO DO: a hunt killed the mutant, so remove `Told: " told "`"
  if (told != "" && !length_of["fail"]) return "WORK TO DO: no conversation detects the bug either"
  if (!control && harmless == "" && told == "" && !killed) return "WORK TO DO: add a harder scenario, a stricter invariant, or `Harmless:` with a reason"
  if (untold != "") return "WORK TO DO: the story lacks " untold ", although the verdict names that"
  # A limit excuses silence, but never another violation or a refused fact.
  if (misjudged != "" && (limit == "" || misjudged !~ /as a program : *$/)) return "WORK TO DO: the format of programs gives another verdict: " misjudged
  rank = killed || told != "" ? 2 : 1
  if (control) return "no bug is planted: " length_of["pass"] " stories pass"
  if (harmless != "") return harmless
  if (told != "") return told
  if (misjudged != "") return "the facts of a program miss it: " limit
  return killed < hunts ? "killed in " killed " of " hunts " hunts" : ""
}

END {
  said = remark()
  printf "%d\t| %s | %s | %s | %s | %s | %.1f | %s | %s |\n", rank, id, title, killed ? text("killer") : told != "" ? "its stories" : "nobody", text("scenario"), \
         median(), cpu / 1000, text("fail"), said
}
