#!/bin/sh
# Negative tests of lint.sh: it must accept a good patch and reject each kind of bad patch.
#
#   lint_burglars.sh SCRATCH-FOLDER
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
tree=$1
good=$tree/tests/mutants/echo/F01_answers_nobody.patch
missed=0

miss() {
  printf 'FAILED: %s\n' "$1"
  missed=1
}

# Creates a protocol of four lines, a conversation, a scenario and a valid patch.
fresh_tree() {
  rm -rf "$tree"
  mkdir -p "$tree/protocols/consensus" "$tree/sim/engine" "$tree/scenarios" "$tree/tests/mutants/echo" "$tree/tests/testdata/echo"
  mkdir "$tree/tests/mutants/scenarios"
  printf 'Listen();\nThink();\nAnswer();\nSleep();\n' >"$tree/protocols/consensus/echo.h"
  cp "$tree/protocols/consensus/echo.h" "$tree/sim/engine/world.h"
  echo 'nodes 1' >"$tree/tests/testdata/echo/hello.txt"
  echo 'swarm {}' >"$tree/scenarios/swarm.txtpb"
  cat >"$good" <<'PATCH'
Id: F01, B02
Breaks: progress. Nobody is answered.
Source: the burglars.
Hunts: swarm
Story: hello
Sample: yes

--- a/protocols/consensus/echo.h
+++ b/protocols/consensus/echo.h
@@ -1,4 +1,3 @@
 Listen();
 Think();
-Answer();
 Sleep();
PATCH
}

# accepts CASE; rejects CASE MESSAGE: run the lint on the current tree, and expect that verdict
accepts() {
  said=$(sh "$here/lint.sh" "$tree" 2>&1) || miss "rejects $1: $said"
}
rejects() {
  if said=$(sh "$here/lint.sh" "$tree" 2>&1); then
    miss "accepts $1"
  else
    case $said in
      *"$2"*) ;;
      *) miss "rejects $1 without saying \"$2\": $said" ;;
    esac
  fi
}

# spoils EXPRESSION SAYING: edits the good patch with sed, and expects a rejection that contains SAYING
spoils() {
  fresh_tree
  sed -i "$1" "$good"
  rejects "a patch after sed '$1'" "$2"
}

# spread N: copies the sample patch until there are N samples
spread() {
  for i in $(seq 2 "$1"); do sed "s/^Id: .*/Id: F0$i/" "$good" >"$tree/tests/mutants/echo/F0${i}_answers_nobody.patch"; done
}

fresh_tree
accepts 'a good patch'
for word in Hunts Story Sample; do
  fresh_tree
  sed -i "/^$word/d" "$good"
  accepts "a patch without $word"
done
fresh_tree
sed -i 's/^Sample: .*/Told: costs time/' "$good"
accepts 'a patch that only its conversation detects'
fresh_tree
sed -i 's,^--- a,diff --git a/protocols/consensus/echo.h b/protocols/consensus/echo.h\nindex 1..2\n&,' "$good"
accepts 'a patch with the header lines of git diff'
for word in Id Breaks Source; do
  spoils "/^$word/d" "want a line \"$word: …\""
  spoils "s/^$word: .*/$word: /" "want a line \"$word: …\""
done
spoils 's/^Story/Storys/' '"Storys: hello" in the header'
spoils '2s/^/And then\n/' '"And then" in the header'
spoils '3s/^/Breaks: more.\n/' '"Breaks" appears twice'
spoils 's/B02/b2/' '"Id: b2"'
spoils 's/F01, B02/B02, F01/' 'must begin with the first id'
spoils 's/^Hunts: .*/Hunts: swarm, fox/' 'no scenario is called "fox"'
spoils 's/^Story: .*/Story: hello, goodbye/' '"Story: goodbye"'
spoils 's/^Sample: .*/Sample: perhaps/' 'want yes'
spoils 's/^Story: .*/Told: costs time/' 'want a line "Story: …"'
spoils 's/^Sample: .*/Told: costs time\nHarmless: costs time/' 'contradict each other'
spoils 's/^ Think();/ Dream();/' 'does not apply'
spoils 's/^-Answer();/-Shout();/' 'does not apply'
spoils 's/^ Listen();/ Look();/' 'does not apply' # patch would accept this with fuzz
spoils '/^---/,$d' 'want a diff'
spoils 's/^-Answer();/-Answer();\n+Answer();/; s/4 +1,3/4 +1,4/' 'changes nothing'
spoils 's,protocols/consensus/echo.h,sim/engine/world.h,' 'may change only files in protocols/'
spoils 's,consensus/echo.h,consensus/gone.h,' 'there is no protocols/consensus/gone.h'

fresh_tree
mv "$good" "$tree/tests/mutants/echo/nobody.patch"
rejects 'a patch whose name has no id' 'want a name such as'
fresh_tree
spread 2
accepts 'two samples'
spread 3
rejects 'three samples' 'want 2 at most'
fresh_tree
printf 'swarm\nfox # which is not there\n' >"$tree/tests/mutants/echo/hunts.txt"
sed -i '/^Hunts/d' "$good"
rejects 'a list with a missing scenario' 'no scenario is called "fox"'
fresh_tree
mv "$tree/protocols/consensus/echo.h" "$tree/protocols/consensus/parrot.h"
rejects 'patches of a missing protocol' 'there is no echo.h in protocols'
fresh_tree
mkdir -p "$tree/invariants/liveness"
echo 'REGISTER_INVARIANT("progress")' >"$tree/invariants/liveness/progress.cc"
accepts 'an invariant that a mutant breaks'
echo 'REGISTER_INVARIANT("no-stall")' >"$tree/invariants/liveness/no_stall.cc"
rejects 'an invariant that nothing violates' 'want a mutant with "Breaks: no-stall"'
echo 'expect { violates: "no-stall" }' >"$tree/scenarios/stall.txtpb"
accepts 'an invariant that a scenario violates'
for folder in consistency values; do
  fresh_tree
  mkdir "$tree/tests/mutants/$folder"
  sed -n '/^--- /,$p' "$good" >"$tree/tests/mutants/$folder/answers_nobody.patch"
  accepts "a patch in $folder"
  sed -i 's/^ Think();/ Dream();/' "$tree/tests/mutants/$folder/answers_nobody.patch"
  rejects "a stale patch in $folder" 'does not apply'
done
fresh_tree
rm "$good"
rejects 'a tree without patches' 'was given the wrong folder'

rm -rf "$tree"
exit "$missed"
