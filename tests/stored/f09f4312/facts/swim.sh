# n0 declares n1 dead after a suspicion of half a second, which is too short.
say() { echo "{\"fact\":$1}" >>"$ANTITHESIS_SDK_LOCAL_OUTPUT"; }
say '"incarnation","incarnation":1'
sleep 1
if [ "$1" = n0 ]; then
  say '"member","member":"n1","incarnation":1,"status":"alive"'
  say '"answered","member":"n1"'
  say '"accuse","member":"n1"'
  say '"member","member":"n1","incarnation":1,"status":"suspect","at_ms":1000'
  sleep 0.5
  say '"declare","member":"n1","at_ms":1500'
  say '"member","member":"n1","incarnation":1,"status":"dead"'
fi
exec sleep 9999
