# Prints one row for each protocol, and one for all: the mutants that the hunts found, and the median time to a kill.
#
#   awk -f found.awk RESULTS/raft.F01_step_down_clears_vote …
#
# A mutant's time is the median of its hunts, and a hunt without a kill takes forever. So a mutant is found if more than
# half of its hunts kill it. A protocol's time is the median of all its mutants, missed ones included.

function value(word) { return substr($word, index($word, "=") + 1) }

# Insertion sort, since the lists are short.
function insert(list, time,  i) {
  for (i = ++size[list]; i > 1 && sorted[list, i - 1] > time; --i) sorted[list, i] = sorted[list, i - 1]
  sorted[list, i] = time
}
# Of two middle times, the longer one.
function median(list) { return sorted[list, int(size[list] / 2) + 1] }

function add_mutant(group, time) {
  insert(group, time)
  found[group] += time < forever
}

function print_row(group,  time) {
  time = median(group)
  printf "| %s | %d | %d (%d %%) | %s | %s |\n", group, size[group], found[group], 100 * found[group] / size[group], \
         (time == forever ? "–" : time == 0 ? "below 1" : time), missed[group]
}

BEGIN { forever = 1e15 }

$1 == "hunt" {
  if (!(FILENAME in size)) files[++mutants] = FILENAME
  insert(FILENAME, value(3) == "nobody" ? forever : value(7) + 0)
}

END {
  if (!mutants) exit
  for (m = 1; m <= mutants; ++m) {
    name = files[m]
    sub(/.*\//, "", name)
    protocol = id = name
    sub(/\..*/, "", protocol)
    sub(/^[^.]*\./, "", id)
    sub(/_.*/, "", id)
    if (!(protocol in size)) protocols[++count] = protocol
    time = median(files[m])
    add_mutant(protocol, time)
    add_mutant("all", time)
    if (time == forever) missed[protocol] = missed[protocol] (missed[protocol] == "" ? "" : ", ") id
  }
  print "\n| protocol | mutants | found | median CPU ms | missed |"
  print "| --- | ---: | ---: | ---: | --- |"
  for (p = 1; p <= count; ++p) print_row(protocols[p])
  if (count > 1) print_row("all")
}
