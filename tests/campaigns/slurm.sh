#!/bin/sh
# Runs a campaign of four shards on a real Slurm. One shard is killed and started again, and another never starts.
#
#   slurm.sh PROGRAM
#
# Exit status: 77 without Slurm, without root, or if the system allows no namespaces.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
PATH=$PATH:/usr/sbin:/sbin

skip() {
  echo "skipped: $1"
  exit 77
}

# The test runs in namespaces of its own. It reaches no network, and the kernel ends all its processes when it ends.
if [ "$1" != --inside ]; then
  for tool in slurmctld slurmd sbatch ip unshare setpriv; do
    command -v "$tool" >/dev/null || skip "$tool is not installed (tools/bootstrap --with ci)"
  done
  program=$(realpath "$1")
  set -- unshare --net --uts --pid --mount-proc --kill-child
  [ "$(id -u)" = 0 ] || skip "the test's Slurm must run as root"
  "$@" true 2>/dev/null || skip "this system does not allow the namespaces that isolate the test's Slurm"
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT TERM
  # Variables such as SBATCH_PARTITION describe the user's real cluster.
  setpriv --pdeathsig KILL "$@" env -i PATH="$PATH" sh "$0" --inside "$program" "$work"
  exit
fi
faultline=$2 work=$3
trap 'exit 130' INT TERM
hostname localhost
cd "$work"
. "$here/cluster.sh"

fail() {
  echo "FAILED: $1"
  tail -n 15 ./*.log campaign/logs/* 2>/dev/null || :
  exit 1
}

# await DESCRIPTION COMMAND…
await() {
  what=$1 until=$(($(date +%s) + 180))
  shift
  until "$@"; do
    [ "$(date +%s)" -lt "$until" ] || fail "timed out waiting for $what"
    sleep 0.2
  done
}

has_ended() { scontrol show job "$1" | grep -qE 'JobState=(COMPLETED|FAILED)'; }

# submit CODE: submits the campaign, and expects this exit code of the merge.
submit() {
  # shellcheck disable=SC2086
  "$faultline" campaign slurm $campaign --shards 4 --program "$work/worker" --submit >submitted || fail "cannot submit"
  merge=$(sed -n 's/^merge  *job \([0-9]*\).*/\1/p' submitted)
  await "the merge" has_ended "$merge"
  scontrol show job "$merge" | grep -q " ExitCode=$1:0" || fail "want exit code $1: $(scontrol show job "$merge")"
}

merge_says() { grep -q "$1" campaign/logs/merge.log || fail "the merge does not say \"$1\""; }

# Sync is off in these scenarios, and some seeds violate other invariants than the expected one.
campaign="volatile_votes sync_off --runs 400 --shrink-events 20000"

# While the file `trouble` exists, shard 3 does not start, and shard 1 is killed when it has saved its first results.
cat >worker <<END
#!/bin/sh
[ -e trouble ] || exec "$faultline" "\$@"
[ "\${SLURM_ARRAY_TASK_ID-}" != 3 ] || exit 127
[ "\${SLURM_ARRAY_TASK_ID-}" = 1 ] || exec "$faultline" "\$@"
until grep -qs 'unfinished: true' campaign/shard-1/shards/*.results; do # on a loaded machine, the kill may come too late
  rm -rf campaign/shard-1
  "$faultline" "\$@" &
  until grep -qs '^runs:' campaign/shard-1/shards/*.results; do sleep 0.01; done
  kill -KILL \$!
  wait \$!
done
exit 137
END
chmod +x worker

start_cluster

touch trouble
submit 2
merge_says '1/4  done up to run .*, unfinished'
merge_says '3/4  missing'
grep -q 'Missing: shard 3/4' campaign/report.html || fail "the page does not name the missing shard"
echo "a killed shard and a missing shard are named, and the merge exits with 2"

rm trouble
submit 1
grep -q 'resuming after [1-9]' campaign/logs/shard-1.log || fail "shard 1 did not resume"
merge_says '^fuzz  *400 runs'
merge_says '^  violated  '
array=$(sed -n 's/^shards  *job //p' submitted)
[ "$(scontrol show job "$array" | grep -c JobState=COMPLETED)" = 4 ] || fail "a shard failed: $(scontrol show job "$array")"
for node in n1 n2; do
  scontrol show job | grep -q " NodeList=$node" || fail "no job ran on $node"
done
echo "the shards resume and succeed on two nodes, and the merge exits with 1"

# shellcheck disable=SC2086
"$faultline" fuzz $campaign --keep-going --jobs 1 --corpus alone >alone.log 2>&1 || [ $? = 1 ] || fail "fuzz failed"
diff -r --no-dereference --exclude=stats.json alone campaign/merged || fail "the merged corpus differs"
echo "the merged corpus has the bytes of one process's corpus"

# The partition's default limit is too short for this campaign, and its maximum has no room for the whole reserve.
export SBATCH_PARTITION=short
campaign="sync_off --for 5m"
printf '#!/bin/sh\n' >worker
submit 0
array=$(sed -n 's/^shards  *job //p' submitted)
[ "$(scontrol show job "$array" | grep -cE 'TimeLimit=00:(0[6-9]|10):00')" = 4 ] ||
  fail "want a limit of 6 to 10 minutes: $(scontrol show job "$array")"
echo "the shards get enough time for --for"
