# Functions that read a patch's header and resolve the names in it. This file is sourced.
#
# The header ends at the first line that begins with "--- " or "diff ". The caller sets `$mutants` to this folder and
# `$testdata` to the folder of the conversations.

# header PATCH
header() { sed '/^--- /,$d; /^diff /,$d' "$1"; }

# The next two functions start no external program, because the lint calls them thousands of times.

# field WORD PATCH: the text after "WORD: "
field() {
  while IFS= read -r line; do
    case $line in
      '--- '* | 'diff '*) break ;;
      "$1: "*)
        line=${line#*:}
        printf '%s\n' "${line#"${line%%[! ]*}"}"
        ;;
    esac
  done <"$2"
}

# names WORD PATCH: the items of a comma-separated field, one a line
names() {
  rest=$(field "$1" "$2"),
  while [ -n "$rest" ]; do
    name=${rest%%,*} rest=${rest#*,}
    name=${name#"${name%%[! ]*}"}
    name=${name%"${name##*[! ]}"}
    if [ -n "$name" ]; then printf '%s\n' "$name"; fi
  done
}

# hunts PROTOCOL PATCH: the names of the patch's scenarios, or of the protocol's if the patch names none
hunts() {
  own=$(names Hunts "$2")
  if [ -n "$own" ]; then
    printf '%s\n' "$own"
  elif [ -f "$mutants/$1/hunts.txt" ]; then
    sed 's/ *#.*//; /^$/d' "$mutants/$1/hunts.txt"
  else
    echo swarm
  fi
}

# scenario PROTOCOL NAME: the scenario's file, or nothing if there is none
scenario() {
  for folder in "$mutants/$1" "$mutants/scenarios" "$mutants/../../scenarios"; do
    if [ -f "$folder/$2.txtpb" ]; then
      echo "$folder/$2.txtpb"
      return
    fi
  done
}

# story PROTOCOL NAME: the file of a conversation
story() { echo "$testdata/$1/$2.txt"; }
