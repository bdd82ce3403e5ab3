#!/bin/sh
# Checks that the README's two commands work on a freshly installed machine.
#
#   tests/fresh_root.sh [--all] [12|13|conda] [KEEP]     as root, with debootstrap and git
#
# Makes a minimal Debian 12 (the default) or 13 in a temporary folder or in KEEP, clones the repository, and types a new
# user's commands there. An unprivileged user goes first, and must be told which packages are missing. Then root runs the
# commands, and then the first user again, in the tree that root built. The packages made there are run in otherwise
# empty roots. Last, the first user runs real servers with the installed package. --all adds
# `tools/test --all`.
#
# With `conda`, no package of Debian is added. The unprivileged user runs both commands in the environment of
# tools/environment.yml, which this machine's micromamba creates.
#
# This takes up to an hour and needs a network, so it is not a CTest test. MIRROR replaces the mirror deb.debian.org.
set -eu
tree=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd -P)
mirror=${MIRROR:-http://deb.debian.org/debian}

for program in debootstrap git unshare setpriv; do
  command -v "$program" >/dev/null || { echo "fresh_root.sh: needs $program" >&2; exit 3; }
done
[ "$(id -u)" = 0 ] || { echo "fresh_root.sh: chroot needs root" >&2; exit 3; }

all=no
if [ "${1-}" = --all ]; then all=yes && shift; fi
system=12 codename=bookworm
case ${1-} in
  12 | bookworm) shift ;;
  13 | trixie) system=13 codename=trixie && shift ;;
  conda) system=conda && shift ;;
  -* | [0-9] | [0-9][0-9]) echo "usage: tests/fresh_root.sh [--all] [12|13|conda] [KEEP]" >&2 && exit 3 ;;
esac
if [ $# -gt 0 ]; then
  fresh=$1
  mkdir -p "$fresh"
else
  fresh=$(mktemp -d)
  # --one-file-system: never empty a mount that was left behind.
  trap 'rm -rf --one-file-system "$fresh"' EXIT
fi
fresh=$(CDPATH='' cd -- "$fresh" && pwd -P)
chmod 755 "$fresh"                            # mktemp admits only the owner, but the visitor needs access too
report=$fresh/report.txt
failures=0

# Processor seconds of the child processes, read from the output of `times`.
processor_of() {
  awk 'NR == 2 { for (i = 1; i <= 2; ++i) { split($i, t, "m"); sum += t[1] * 60 + t[2] } printf "%d", sum }' "$1"
}

# step NAME WANTED-STATUS COMMAND…
step() {
  what=$1 wanted=$2
  shift 2
  times >"$fresh/times"
  used=$(processor_of "$fresh/times")
  begun=$(date +%s%N)
  status=0
  "$@" >"$fresh/step.log" 2>&1 </dev/null || status=$?
  took=$((($(date +%s%N) - begun) / 1000000))
  times >"$fresh/times"
  used=$(($(processor_of "$fresh/times") - used))
  word=ok
  if [ "$status" -ne "$wanted" ]; then
    word="FAILED, wanted $wanted"
    failures=$((failures + 1))
  fi
  printf '%-44s %5d.%03d s %5d processor s   exit %d   %s\n' "$what" $((took / 1000)) $((took % 1000)) "$used" \
    "$status" "$word" | tee -a "$report"
  if [ "$word" = ok ]; then tail -n 4 "$fresh/step.log"; else cat "$fresh/step.log"; fi | sed 's/^/  | /'
}

# inside ROOT HOME COMMAND…: runs in its own namespace, so its mounts and processes end with it. The host's environment
# is not passed in.
inside() {
  folder=$1 home=$2
  shift 2
  unshare --mount --pid --fork --mount-proc="$folder/proc" \
    env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin TERM=dumb HOME="$home" chroot "$folder" "$@"
}
# Some tests open a pseudo-terminal, which every booted system offers.
in_fresh() {
  home=$1
  shift
  inside "$fresh" "$home" sh -c 'mount -t devpts -o newinstance,ptmxmode=666 devpts /dev/pts && exec "$@"' sh "$@"
}
as_root() { in_fresh /root "$@"; }
as_visitor() { in_fresh /home/visitor setpriv --reuid 1000 --regid 1000 --clear-groups "$@"; }

# Whether a program, in a root of its own, gives the flagship's run the digest that docs/install.md prints.
same_digest() { inside "$1" / "$2" run flagship --format json | grep -oF "${digest:?}"; }
digest=$(sed -n 's/^  digest *//p' "$tree/docs/install.md")

# Whether the last step printed that digest.
printed_digest() {
  cp "$fresh/step.log" "$fresh/told.log"
  step "it prints the README's digest" 0 grep -F "${digest:?}" "$fresh/told.log"
}

conclude() {
  echo
  cat "$report"
  echo "processor time from nothing: tools/run $cold_run s, tools/test $cold_test s"
  exit $((failures > 0))
}

# Warn early: uncommitted changes are not tested.
if [ -n "$(git -C "$tree" status --porcelain)" ]; then
  echo "fresh_root.sh: uncommitted changes are not tested" >&2
fi

: >"$report"
step "minimal Debian $codename" 0 debootstrap --variant=minbase "$codename" "$fresh" "$mirror"
[ "$failures" -eq 0 ] || exit 3
cp /etc/resolv.conf "$fresh/etc/resolv.conf"
apt-config dump | grep -E '^Acquire::https?::Proxy' >"$fresh/etc/apt/apt.conf.d/00proxy" || :
echo 'visitor:x:1000:1000::/home/visitor:/bin/sh' >>"$fresh/etc/passwd"
mkdir -p "$fresh/srv/faultline" "$fresh/home/visitor"
git clone --quiet "file://$tree" "$fresh/srv/faultline"
cp -R "$fresh/srv/faultline" "$fresh/home/visitor"
chown -R 1000:1000 "$fresh/home/visitor"

step "visitor, in root's tree: tools/run" 3 as_visitor /srv/faultline/tools/run
step "visitor, nothing installed: tools/run" 3 as_visitor /home/visitor/faultline/tools/run
cp "$fresh/step.log" "$fresh/told.log"
step "visitor is told what to install" 0 grep 'apt-get install.* cmake' "$fresh/told.log"
if [ "$system" = conda ]; then
  prefix=/home/visitor/environment
  in_environment() { as_visitor env CONDA_PREFIX="$prefix" PATH="$prefix/bin:/usr/bin:/bin" "$@"; }
  step "visitor is told about conda-forge" 0 grep environment.yml "$fresh/told.log"
  step "the environment" 0 micromamba create -y -f "$fresh/srv/faultline/tools/environment.yml" -p "$fresh$prefix" \
    --relocate-prefix "$prefix"
  step "visitor, in the environment: tools/run" 0 in_environment /home/visitor/faultline/tools/run
  cold_run=$used
  printed_digest
  step "visitor, in the environment: tools/test" 0 in_environment /home/visitor/faultline/tools/test
  cold_test=$((cold_run + used))
  if [ "$all" = yes ]; then step "visitor: tools/test --all" 0 in_environment /home/visitor/faultline/tools/test --all; fi
  conclude
fi
step "root, nothing installed: tools/run" 0 as_root /srv/faultline/tools/run
cold_run=$used
printed_digest
step "root: tools/test" 0 as_root /srv/faultline/tools/test
cold_test=$((cold_run + used))                # alone, tools/test would have built the program too
if [ "$all" = yes ]; then step "root: tools/test --all" 0 as_root /srv/faultline/tools/test --all; fi
step "root, again: tools/run" 0 as_root /srv/faultline/tools/run
step "root: tools/package" 0 as_root /srv/faultline/tools/package
chown -R 1000:1000 "$fresh/srv/faultline"     # hand the built tree to the visitor
step "visitor, packages installed: tools/run" 0 as_visitor /srv/faultline/tools/run
step "visitor: tools/test" 0 as_visitor /srv/faultline/tools/test

packages=$fresh/srv/faultline/build/packages
bare=$fresh/srv/bare empty=$fresh/srv/empty   # a minimal Debian; a folder with only the program
step "another minimal Debian $codename" 0 debootstrap --variant=minbase "$codename" "$bare" "$mirror"
cp "$packages"/faultline_*.deb "$bare"
step "second Debian: dpkg --install the package" 0 inside "$bare" /root sh -c 'dpkg --install /faultline_*.deb'
step "second Debian: the README's digest" 0 same_digest "$bare" faultline
mkdir -p "$empty/proc"
tar -xzf "$packages"/faultline-*.tar.gz -C "$empty" --strip-components 1
step "the tarball alone: the README's digest" 0 same_digest "$empty" /bin/faultline
step "the tarball alone: faultline-node" 0 inside "$empty" / /bin/faultline-node --version

step "root: tools/bootstrap --with programs" 0 as_root /srv/faultline/tools/bootstrap --with programs
step "root: no server's service is enabled" 1 as_root sh -c \
  'ls /etc/rc?.d/S* /etc/systemd/system/*.wants | grep -E "etcd|zookeeper|redis|nats|postgres"'
step "root: dpkg --install the package" 0 as_root sh -c 'dpkg --install /srv/faultline/build/packages/faultline_*.deb'
step "visitor: the package gets the same tracer" 0 as_visitor sh -c \
  '[ "$(faultline doctor | grep ^tracer)" = "$(/srv/faultline/build/release/faultline doctor | grep ^tracer)" ]'
for scenario in etcd zookeeper redis_sentinel nats postgres maelstrom; do
  step "visitor: faultline run $scenario" 0 as_visitor faultline run "$scenario"
done
step "visitor: the tutorial, with the package" 0 as_visitor sh /srv/faultline/tests/docs/tutorial.sh
conclude
