#!/bin/sh
# tshark must find no flaw in the packets of real Redis and etcd, and must decode the clients' conversations.
#
#   pcap.sh PROGRAM
set -eu
program=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

fail() {
  echo "FAILED: $1"
  exit 1
}

for tool in tshark etcd redis-server redis-sentinel python3; do
  command -v "$tool" >/dev/null && continue
  [ -n "${CI-}" ] || exit 77
  fail "$tool is missing"
done

# A short run of the scenario, in which one node loses power.
capture() {
  "$program" run "$1" --pcap "$1.pcap" --set faults= --set 'faults[0].kind=crash' --set 'faults[0].at=5s' \
    --set 'faults[0].lasts=300ms' --set 'faults[0].targets=n1' --set run.duration=6s --set run.settle=1s ||
    [ $? = 2 ] || fail "$1 did not run" # the run may be too short to judge progress
}

# Prints the protocols, checksum results, problems and summary of each packet.
decode() {
  tshark -n -r "$1" -o ip.check_checksum:TRUE -o tcp.check_checksum:TRUE -d tcp.port==26379,resp -T fields \
    -E separator=' ' -e ip.checksum.status -e tcp.checksum.status -e frame.protocols -e _ws.col.Info \
    -e _ws.malformed -e _ws.expert.message >packets
}

has_flaws() {
  grep -v '^1 1 raw:ip:tcp' packets || grep -Ei "malformed|not captured|wasn't captured|unseen" packets
}

# at_least COUNT PATTERN
at_least() {
  [ "$(grep -Ec "$2" packets)" -ge "$1" ] || fail "fewer than $1 packets match /$2/"
}

capture redis_sentinel
decode redis_sentinel.pcap
if has_flaws; then fail "the packets of Redis have flaws"; fi
at_least 5 '\[SYN, ACK\] Seq=0 Ack=1'
at_least 10 ':resp Request: SET [0-9]+ '
at_least 10 ':resp Response.*OK'

capture etcd
decode etcd.pcap
if has_flaws; then fail "the packets of etcd have flaws"; fi
at_least 10 ':http.* POST /v3/kv/put'
at_least 10 ':http:json HTTP/1.1 200 OK'
at_least 1 '\[RST'

# The negative test: this changes the urgent pointer of the first segment.
printf x | dd of=etcd.pcap bs=1 seek=78 conv=notrunc 2>/dev/null
decode etcd.pcap
has_flaws >/dev/null || fail "a wrong checksum went unnoticed"
