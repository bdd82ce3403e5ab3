# shellcheck shell=sh disable=SC2154
# A throw-away Slurm cluster of two nodes, with all its files in the folder $work. slurm.sh sources this file.
#
# The cluster has no authentication, and its daemons listen on every address. So it must run in a network namespace
# whose only interface is loopback.

start_cluster() {
  ip link set lo up
  ip address add 127.0.0.2/8 dev lo # Slurm resolves no IPv4 address while 127.0.0.1 is the only one (AI_ADDRCONFIG)
  mkdir "$work/state" "$work/n1" "$work/n2"
  export SLURM_CONF="$work/slurm.conf"
  cat >"$SLURM_CONF" <<END
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
SlurmUser=root
AuthType=auth/none
CredType=cred/none
StateSaveLocation=$work/state
SlurmctldPidFile=$work/slurmctld.pid
SlurmdPidFile=$work/%n.pid
SlurmdSpoolDir=$work/%n
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
JobAcctGatherType=jobacct_gather/none
MpiDefault=none
MailProg=/bin/true
MessageTimeout=60
SchedulerParameters=batch_sched_delay=0,sched_interval=1
SlurmdParameters=config_overrides
NodeName=n1 NodeHostname=localhost NodeAddr=127.0.0.1 Port=6821 CPUs=1
NodeName=n2 NodeHostname=localhost NodeAddr=127.0.0.1 Port=6822 CPUs=1
PartitionName=all Nodes=n1,n2 Default=YES
PartitionName=short Nodes=n1,n2 DefaultTime=1 MaxTime=10
END
  # slurmd 22.05 insists on a plugin for control groups, although nothing here uses it.
  printf 'CgroupPlugin=cgroup/v1\nCgroupAutomount=no\n' >"$work/cgroup.conf"
  slurmctld -D >"$work/slurmctld.log" 2>&1 &
  for node in n1 n2; do
    slurmd -D -N "$node" >"$work/$node.log" 2>&1 &
  done
  await "two idle nodes" nodes_are_idle
}

nodes_are_idle() { [ "$(sinfo --noheader --format='%D %t' 2>/dev/null)" = "2 idle" ]; }
