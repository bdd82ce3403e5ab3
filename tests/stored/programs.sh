#!/bin/sh
# Replays the seed files of programs that earlier releases wrote. Each must keep its verdict. Its digest is equal only
# with the recorded binaries and processor model, so DIVERGED is no failure.
#
#   programs.sh PROGRAM
set -eu
program=$1 status=0
cd "$(dirname -- "$0")"

keeps_verdict() {
  said=$("$program" replay --progress never "$@" 2>&1) || :
  echo "$said"
  case $said in
    "  REPRODUCED "* | "  DIVERGED "*) ;;
    *"is not installed"*) [ -z "${CI-}" ] && status=77 || exit 1 ;;
    *) exit 1 ;;
  esac
}

# These are of built-in scenarios, which need no --allow-programs even after the scenario has changed.
for file in ./*/programs/*.seed; do keeps_verdict "$file"; done
# These crash only if a file of /proc is missing, which the next edition of the simulated kernel added.
for file in ./*/old_kernel.seed; do keeps_verdict "$file" --allow-programs; done
# These programs announce facts of format 1.
for file in ./*/facts/*.seed; do keeps_verdict "$file" --allow-programs; done
# A pack brings its programs, so its digest must be equal.
for file in ./*/*.pack; do "$program" replay --progress never --allow-programs "$file"; done
exit "$status"
