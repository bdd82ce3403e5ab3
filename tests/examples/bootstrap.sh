#!/bin/sh
# Tries tools/bootstrap with mocks of apt, dpkg and the service helpers. It installs nothing.
#
#   bootstrap.sh TREE
# shellcheck disable=SC2016
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/tools" "$work/bin"
cp "$1/tools/bootstrap" "$1/tools/stages.sh" "$1/tools/without_services" "$1/tools/run" "$1/tools/environment.yml" "$work/tools"
unset CONDA_PREFIX
export CALLS="$work/calls" MOCKS="$work/bin" PATH="$work/bin:$PATH"

mock() {
  printf '#!/bin/sh\n%s\n' "$2" >"$MOCKS/$1"
  chmod +x "$MOCKS/$1"
}
mock id 'echo 0'
mock dpkg-query 'for name do case " $ABSENT " in *" $name "*) ;; *) printf "<%s installed>" "$name" ;; esac; done'
for helper in invoke-rc.d update-rc.d deb-systemd-helper deb-systemd-invoke; do
  mock "$helper" 'echo "${0##*/} $*" >>"$CALLS"'
done
# It calls the helpers as Debian 12's packages do. The mocks replace the system's folders in dpkg's PATH.
mock apt-get 'PATH=$MOCKS
for word do
  case $word in DPkg::Path=*) word=${word#*=} && PATH=${word%%:/usr/*}:$MOCKS ;; esac
  case " $ABSENT " in *" $word "*) echo "install $word" >>"$CALLS" ;; *) continue ;; esac
  if [ "$word" = etcd-server ]; then word=etcd; fi
  order=
  if [ "$word" = postgresql ]; then order="19 21"; fi
  update-rc.d "$word" defaults $order
  invoke-rc.d --skip-systemd-native "$word" start
  deb-systemd-helper enable "$word.service"
  deb-systemd-invoke start "$word.service"
  if [ -n "${INTERRUPT-}" ]; then kill -TERM "$PPID"; exit 100; fi
done'

# try STATUS ABSENT-PACKAGES ARGUMENTS…
try() {
  wanted=$1 absent=$2 status=0
  shift 2
  : >"$CALLS"
  ABSENT=$absent "$work/tools/bootstrap" "$@" || status=$?
  [ "$status" = "$wanted" ] || { echo "bootstrap $*: exit status $status, want $wanted" && exit 1; }
}
# calls COUNT PATTERN
calls() {
  [ "$(grep -cE "$2" "$CALLS")" = "$1" ] || { echo "want $1 times $2 in:" && cat "$CALLS" && exit 1; }
}
servers='etcd-server zookeeper redis-server redis-sentinel nats-server postgresql'
activation='start|enable|defaults($| )'

try 0 "$servers python3 libseccomp-dev"
calls 1 '^install'
calls 1 '^install libseccomp-dev'
[ ! -e "$work/build/developer" ]

# Every library that the build requires is installed.
required=$(sed -n 's/^ *faultline_uses([a-z_]* \([^ ]*\) .*/\1/p' "$1/tools/cmake/libraries.cmake" | sort -u)
[ -n "$required" ]
try 0 "$(printf '%s' "$required" | tr '\n' ' ')"
for package in $required; do calls 1 "^install $package\$"; done

for with in programs ci; do
  try 0 "$servers" --with "$with"
  calls 6 '^install'
  calls 0 "$activation"
  calls 12 'defaults-disabled|update-state'
done

[ -e "$work/build/developer" ]

# The helpers work as usual for any other package, and installed servers are left alone.
try 0 python3 --with programs
calls 4 "$activation"
calls 0 'etcd|redis|nats'

# run STATUS: calls tools/run on a system that lacks Abseil, and adds its output to the calls
run() {
  status=0
  : >"$CALLS"
  ABSENT=libabsl-dev "$work/tools/run" >>"$CALLS" 2>&1 </dev/null || status=$?
  [ "$status" = "$1" ] || { echo "tools/run: exit status $status, want $1" && cat "$CALLS" && exit 1; }
}
mock cmake 'echo "cmake $*" >>"$CALLS"; mkdir -p build/release; cp "$MOCKS/id" build/release/faultline
echo "-- faultline leaves out a feature: its reason"'
: >"$work/CMakePresets.json"
export CONDA_PREFIX="$work/an environment"
mkdir -p "$CONDA_PREFIX/bin" "$CONDA_PREFIX/conda-meta"
run 0 # an environment without a compiler is not used
calls 1 '^install libabsl-dev'
calls 1 'left out +a feature: its reason'
calls 1 'takes about [0-9]+ processor minutes'
mock id 'echo 1000'
mock sudo 'exit 1'
run 3
calls 1 'micromamba create .*tools/environment.yml'
cp "$MOCKS/id" "$CONDA_PREFIX/bin/g++"
run 3
calls 1 'micromamba install .* libabseil'
sed -n 's/^  - //p' "$work/tools/environment.yml" | while read -r name; do : >"$CONDA_PREFIX/conda-meta/$name-1.json"; done
run 0
calls 1 'cmake --fresh .*ROOT_PATH=.*an environment'
calls 0 '^install'
run 0
calls 0 'cmake --fresh|takes about'
unset CONDA_PREFIX
mock id 'echo 0'

export INTERRUPT=yes
try 143 "$servers" --with programs
calls 1 '^install'
calls 0 "$activation"
