#!/bin/sh
# Runs each Maelstrom workload with a right and a wrong node, nodes that break the protocol, and the shipped scenario.
#
#   maelstrom.sh PROGRAM
set -eu
if [ -z "${CI-}" ] && ! command -v python3 >/dev/null; then exit 77; fi
program=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$(dirname "$0")/maelstrom_node.py" "$(dirname "$0")"/stale_keys.* "$work"
cd "$work"
failures=0

# expect CODE PATTERN COMMAND...: the command ends with this code, and its output is short and matches.
expect() {
  want=$1 pattern=$2 code=0
  shift 2
  "$@" >out 2>&1 || code=$?
  if [ "$code" = "$want" ] && grep -Eq -- "$pattern" out && [ "$(wc -c <out)" -lt 20000 ]; then return; fi
  echo "FAILED: $*: want exit code $want and /$pattern/, got $code:"
  head -c 4000 out
  failures=$((failures + 1))
}

# play WORKLOAD MODE NODES [TEXT [OPTION...]]: TEXT is added to the scenario.
play() {
  cat >test.txtpb <<END
cluster { programs { nodes: $3 command: "python3 -S maelstrom_node.py $2 $1" files { from: "maelstrom_node.py" } } }
workload { maelstrom: "$1" keys: 2 }
run { duration: "3s" }
${4-}
END
  shift $(($# < 4 ? 3 : 4))
  "$program" run test.txtpb --allow-programs --verbose "$@"
}

restart='faults { kind: "crash" at: "300ms" lasts: "100ms" targets: "n0" }'
expect 0 'echo +holds' play echo right 1
expect 1 'echoes "Please echo [0-9]+" as "what\?"' play echo wrong 1
expect 0 'unique-ids +holds' play unique-ids right 2
expect 1 'which n0 generated before' play unique-ids right 1 "$restart"
expect 0 'unique-ids +holds' play unique-ids lin-tso 1 "$restart"

expect 0 'unique-ids +holds' play unique-ids right 3 'faults { kind: "partition" at: "1s" lasts: "1s" }'
expect 0 'echo +holds' play echo antithesis 1
expect 2 'n1 did not serve' play echo deaf 2
for operation in read write cas; do
  expect 2 "no $operation was acknowledged; the commonest error: error 10" play lin-kv "no-$operation" 1
done
expect 2 'no add was acknowledged' play g-counter no-add 1

expect 0 'stream-order +holds' play kafka right 1
expect 1 'gap: the poll of line' play kafka wrong 1
expect 1 'no consumer had committed offset' play kafka ahead 1
expect 2 'stream-order +inconclusive' play kafka no-commit_offsets 1
for workload in txn-list-append txn-rw-register; do
  expect 0 'isolation +holds' play "$workload" right 1
  expect 1 'isolation +violated' play "$workload" wrong 1
done
expect 0 'isolation +holds' play txn-rw-register right 2 '' --set workload.consistency=read-committed
last_crash='faults { kind: "crash" at: "2900ms" lasts: "100ms" targets: "all" }'
expect 1 'change is lost' play txn-list-append right 1 "$last_crash" --set workload.consistency=serializable
expect 2 'tested no acknowledged write' play txn-rw-register right 2 "$last_crash" --set workload.consistency=read-committed
for workload in unique-ids g-set g-counter; do
  expect 2 'tested no acknowledged write' play "$workload" right 1 'faults { kind: "crash" at: "1ms" lasts: "100ms" }'
done
expect 0 'durability .* [1-9][0-9]* of them' play lin-kv lin-kv 1 "$last_crash"
expect 0 'isolation +holds' play txn-rw-register right 1 '' --set workload.consistency=serializable
expect 1 'wrote key k[0-9]+ before' "$program" run stale_keys.txtpb --allow-programs --seeds 1..5
expect 3 'want the steps' play txn-list-append short 1

expect 0 'eventual-set +holds' play broadcast right 3
expect 1 'final read of n. lacks' play broadcast wrong 2
limits='expect { max_messages_per_operation: 1000 max_spread: "5s" availability: "100%" }'
expect 0 'spread-time +holds' play broadcast right 3 "$limits" --set workload.topology=line
expect 1 'max_messages_per_operation allows 1' play broadcast right 5 'expect { max_messages_per_operation: 1 }'
expect 1 'max_spread allows 200ms' play broadcast right 3 'expect { max_spread: "200ms" }' \
  --set cluster.network.latency=900ms --set cluster.clients.latency=1ms
expect 1 'availability +violated' play echo right 1 "$limits $restart" --set expect.max_spread= \
  --set 'faults[0].lasts=2s'
expect 0 'eventual-set +holds' play g-set right 2
expect 1 'final read of n. lacks' play set wrong 2
expect 2 'less than 10s to converge' play set wrong 2 '' --set run.settle=5s

expect 0 'eventual-counter +holds' play g-counter right 2 'faults { kind: "packet_duplication" at: "0s" }'
expect 1 'acknowledged adds sum to' play g-counter wrong 2
expect 0 'eventual-counter +holds' play pn-counter right 2
expect 1 'acknowledged adds sum to' play counter wrong 2
# The node adds, and then reports an error. Only 14 is definite.
expect 0 'eventual-counter +holds' play g-counter 13 1
expect 1 'acknowledged adds sum to' play g-counter 14 1

expect 0 'check lin.jsonl --model cas-register' play lin-kv lin-kv 1 '' --history lin.jsonl
expect 0 holds "$program" check lin.jsonl --model cas-register
expect 1 'as seen by its clients' play lin-kv seq-kv 1 '' --history seq.jsonl
expect 1 violated "$program" check seq.jsonl --model cas-register
expect 1 'as seen by its clients' play lin-kv lww-kv 1
for model in set counter; do
  play "$model" right 1 '' --history one.jsonl >hints
  expect 1 0 grep -c '^check ' hints
  expect 0 holds "$program" check one.jsonl --model "$model"
done
expect 3 'no model for echo' play echo right 1 '' --history none.jsonl

expect 3 'logs belong on standard error' play echo chatty 1
expect 3 'longer than 1 MiB' play echo endless 1
expect 3 'dest "n1" is no node, client or service' play lin-kv n1 1
expect 3 'want a reply of the type "echo_ok"' play echo mistyped 1
expect 3 'does not answer "init"' play echo unflushed 1
expect 3 'does not answer "init"' play echo unflushed 1 "$restart"
expect 3 'answers "topology" with error 10 "not yet"' play broadcast refuses 1

expect 0 'cas-linearizability +holds' "$program" run maelstrom --verbose
expect 0 'cas-linearizability +holds' "$program" run maelstrom:random --verbose
expect 0 'as seen by its clients' "$program" run maelstrom:no_sync
expect 0 'c[0-9] gets [0-9n]' "$program" run maelstrom:no_sync
[ "$failures" = 0 ]
