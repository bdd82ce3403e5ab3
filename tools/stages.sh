# Prints one line per stage on standard error, and progress while a stage runs.
#
# The scripts of this folder set $root to the repository and then source this file. A slow stage must not look hung. On
# a terminal, one line shows the last line of the log. Elsewhere a line is printed every 30 s, so that no CI job is
# killed for silence.

logs="$root/build/log"
failure=3                                     # faultline's exit status for "could not run"

say() { printf '%s\n' "$*" >&2; }

on_terminal() { [ -t 2 ] && [ "${TERM:-dumb}" != dumb ]; }

# begin "[2/3] " build
begin() {
  label=$1 name=$2 since=$(date +%s)
  if ! mkdir -p "$logs" 2>/dev/null || ! [ -w "$logs" ]; then
    say "$label$name: cannot write $logs (user $(id -un)): change its owner, or copy the tree to a writable folder"
    exit "$failure"
  fi
}

line() { printf '%s%-12s%-52.52s%5d s' "$label" "$name" "$1" $(($(date +%s) - since)) >&2; }

finish() {
  if on_terminal; then printf '\r\033[K' >&2; fi
  line "$1"
  printf '\n' >&2
}

# fail MESSAGE LOG [ADVICE]: ends the script
fail() {
  finish "$1"
  say "the last lines of $2:"
  tail -n 30 "$2" | sed 's/^/  | /' >&2
  if [ $# -gt 2 ]; then say "$3"; fi
  exit "$failure"
}

move() {
  exec 9>&-
  seconds=0
  while :; do
    if on_terminal; then
      { sleep 0.2 || sleep 1; } >/dev/null 2>&1
    else
      sleep 1 >/dev/null 2>&1
      seconds=$((seconds + 1))
      if [ $((seconds % 30)) -ne 0 ]; then continue; fi
    fi
    last=$(tail -n 1 "$1" 2>/dev/null | tr -d '\000-\037\200-\377')
    if on_terminal; then printf '\r\033[K' >&2; fi
    line "$last"
    if ! on_terminal; then printf '\n' >&2; fi
  done
}

# work LOG COMMAND…: runs the command and appends its output to the log
work() {
  log=$1
  shift
  move "$log" &
  mover=$!
  trap 'kill "$mover" 2>/dev/null; say ""; exit 130' INT
  trap 'kill "$mover" 2>/dev/null; exit 143' TERM
  status=0
  "$@" >>"$log" 2>&1 </dev/null 9>&- || status=$?
  kill "$mover" 2>/dev/null || :
  wait "$mover" 2>/dev/null || :
  trap - INT TERM
  return "$status"
}

# Two ninjas in one folder would overwrite each other's objects.
lock() {
  if command -v flock >/dev/null; then
    exec 9>"$folder.lock"
    if ! flock -n 9; then
      say "$label$name: waiting for another build in this folder"
      flock 9
    fi
  fi
}

unlock() { exec 9>&-; }

processors() { nproc 2>/dev/null || getconf _NPROCESSORS_ONLN; }

# The active conda environment is used if it has a compiler, which then hides the system's. Conda's `base` has none.
environment=
if [ -n "${CONDA_PREFIX-}" ] && [ -x "$CONDA_PREFIX/bin/g++" ]; then environment=$CONDA_PREFIX; fi

# configure PRESET: an environment's libraries and the system's were built for different compilers, so they never mix
configure() {
  set -- --fresh --preset "$1"
  if [ -n "$environment" ]; then
    set -- "$@" "-DCMAKE_PREFIX_PATH=$environment" "-DCMAKE_FIND_ROOT_PATH=$environment"
    for kind in INCLUDE LIBRARY PACKAGE; do set -- "$@" "-DCMAKE_FIND_ROOT_PATH_MODE_$kind=ONLY"; done
  elif [ -n "${CONDA_PREFIX-}" ] && [ -d /usr/include/absl ]; then
    set -- "$@" "-DCMAKE_IGNORE_PREFIX_PATH=$CONDA_PREFIX" "-DCMAKE_PROGRAM_PATH=/usr/bin"
  fi
  cmake "$@"
}

# In a developer's tree, the sources that differ from HEAD leave their unity groups (tools/cmake/unity.cmake).
list_edited_sources() {
  edited=
  if [ -e "$root/build/developer" ]; then
    edited=$(git -C "$root" diff --name-only --relative HEAD -- '*.cc' 2>/dev/null || :)
  fi
  mkdir -p "$folder"
  [ "$(cat "$folder/edited_sources" 2>/dev/null)" = "$edited" ] || printf '%s\n' "$edited" >"$folder/edited_sources"
}

# If $first_build is set, it is printed as the expected processor minutes.
#
# build "[2/3] " PRESET TARGET…: configures once, and again when the presets, the tree's path or the environment change
build() {
  preset=$2 folder="$root/build/$2" build_log="$logs/build-$2.log"
  begin "$1" build
  shift 2
  lock
  rm -f "$build_log"
  list_edited_sources
  stamp="$folder/configured"
  if ! [ -f "$stamp" ] || [ "$(cat "$stamp")" != "$root$environment" ] ||
    [ -n "$(find "$root/CMakePresets.json" -newer "$stamp")" ]; then
    rm -f "$stamp"
    cd_work "$build_log" configure "$preset" ||
      fail "cannot configure $preset" "$build_log" "$needed"
    printf '%s\n' "$root$environment" >"$stamp"
    if on_terminal; then printf '\r\033[K' >&2; fi
    sed -n 's/^-- faultline leaves out /      left out    /p' "$build_log" >&2
  fi
  if [ -n "${first_build-}" ]; then
    say "$label$name: the first time, this takes about $first_build processor minutes; this machine has $(processors) processors"
  fi
  # Ninja would start more compilers than there are processors, and each takes up to a gigabyte.
  # With its heap in huge pages, clang takes a twentieth less time.
  cd_work "$build_log" env "GLIBC_TUNABLES=${GLIBC_TUNABLES-glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864}" \
    cmake --build "$folder" --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(processors)}" --target "$@" ||
    fail "cannot build $preset" "$build_log" "full log: $build_log"
  steps=$(sed -n '/\] Re-/d; s/^\[\([0-9]*\)\/[0-9]*\] .*/\1/p' "$build_log" | tail -n 1)
  finish "$preset, ${steps:-0} steps"
  unlock
}

# CMake looks for presets in the current folder. The caller's current folder must stay unchanged.
cd_work() {
  here=$(pwd)
  cd "$root"
  outcome=0
  NINJA_STATUS='[%f/%t] ' work "$@" || outcome=$?
  cd "$here"
  return "$outcome"
}

with_conda="On any Linux, and without root, take the compiler and the libraries from conda-forge:
  micromamba create -y -f '$root/tools/environment.yml' && micromamba activate faultline"
needed="Needed: CMake 3.25, Ninja, a C++20 compiler, pkg-config, Abseil, Protobuf 3.21 with protoc, and the other
libraries in docs/install.md.
On Debian 12 and 13, tools/bootstrap installs them.
$with_conda"
