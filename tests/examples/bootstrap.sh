#!/bin/sh
# Tries tools/bootstrap with mocks of apt, dpkg and the service helpers. It installs nothing.
#
#   bootstrap.sh TREE
# shellcheck disable=SC2016
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/tools" "$work/bin"
cp "$1/tools/bootstrap" "$1/tools/stages.sh" "$1/tools/without_services" "$work/tools"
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

for with in programs ci; do
  try 0 "$servers" --with "$with"
  calls 6 '^install'
  calls 0 "$activation"
  calls 12 'defaults-disabled|update-state'
done

# The helpers work as usual for any other package, and installed servers are left alone.
try 0 python3 --with programs
calls 4 "$activation"
calls 0 'etcd|redis|nats'

export INTERRUPT=yes
try 143 "$servers" --with programs
calls 1 '^install'
calls 0 "$activation"
