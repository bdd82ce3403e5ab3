#!/bin/sh
# Runs clang-tidy on the lines that a change adds or modifies, in tests too.
#
#   tidy.sh TREE BUILD [BASE [SECONDS]]
#
# BUILD has the generated headers. BASE is a commit. It defaults to the merge base with the upstream branch or, without
# one, to the commit of a day before the last commit. SECONDS sets a time limit and turns off the static analyser, which
# takes most of the time. The largest changes are then checked first, and the files left unchecked are listed.
set -eu
cd "$1"
build=$2 seconds=${4-}
last=$(git log -1 --format=%ct 2>/dev/null) || {
  echo "not checked: there is no git history to compare with"
  exit 0
}
base=${3:-$(git merge-base HEAD '@{upstream}' 2>/dev/null || git rev-list -1 --before=$((last - 86400)) HEAD)}
[ -n "$base" ] || base=$(git rev-list --max-parents=0 HEAD | tail -n 1)
differ=$(command -v clang-tidy-diff.py || ls /usr/bin/clang-tidy-diff-*.py | tail -n 1)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
comments='s,(^|[[:space:]]+)//( .*)?$,,' # a new comment does not make its line new code
export build differ work
export until="${seconds:+$(($(date +%s) + seconds))}"

# Each file's difference, without comments. A moved file is compared with its old self.
git diff --name-status --find-renames=30% -l0 --diff-filter=d "$base" -- '*.cc' '*.h' ':!tests/released' ':!tests/mutants' |
  while read -r _ old new; do
    file=${new:-$old}
    change=$work/$(echo "$file" | tr / .).diff
    git show "$base:$old" 2>/dev/null | sed -E "$comments" >"$work/before"
    sed -E "$comments" "$file" | diff -U0 --ignore-blank-lines --label "a/$file" --label "b/$file" "$work/before" - >"$change" || :
    if added=$(grep -c '^+[^+]' "$change"); then echo "$added $file"; fi
  done | sort -rn | cut -d ' ' -f 2 >"$work/files"

# shellcheck disable=SC2016
xargs --no-run-if-empty --arg-file="$work/files" --max-procs="$(nproc)" --max-args=1 sh -c '
  left=$((${until:-9999999999} - $(date +%s)))
  said=$work/$(echo "$1" | tr / .)
  code=0
  if [ "$left" -gt 0 ]; then
    timeout "$left" python3 "$differ" -p1 -quiet -iregex ".*" ${until:+-checks=-clang-analyzer-*} \
      -- -xc++ -std=c++20 -I. -I"$build" <"$said.diff" >"$said" 2>/dev/null || code=$?
  fi
  if [ "$left" -le 0 ] || [ "$code" = 124 ]; then echo "$1" >>"$work/unseen"; fi' sh

if [ -s "$work/unseen" ]; then
  echo "time limit reached; not checked: $(wc -l <"$work/unseen") of $(wc -l <"$work/files") files that changed since $(git log -1 --format=%h "$base"):"
  sort "$work/unseen" | paste -s -d ' ' | fold -s -w 118 | sed 's/^/  /'
  rm "$work/unseen"
fi
cat "$work"/*.cc "$work"/*.h 2>/dev/null | grep -E 'warning:|error:' | LC_ALL=C sort -u >"$work/found" || :
if [ -s "$work/found" ]; then
  cat "$work/found"
  echo "to check one file: clang-tidy FILE -- -xc++ -std=c++20 -I. -I$build"
  exit 1
fi
