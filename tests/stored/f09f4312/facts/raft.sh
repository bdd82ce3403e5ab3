# Announces what one of three nodes of Raft might. With the argument `diverge`, n1 gets another second entry.
say() { echo "{\"fact\":$1}" >>"$ANTITHESIS_SDK_LOCAL_OUTPUT"; }
say "\"id\",\"id\":1${1#n}"
say '"recovered"'
say '"term","term":1'
if [ "$1" = n0 ]; then
  say '"vote","term":1'
  sleep 1
  say '"leader","term":1'
  say '"append","index":1,"term":1,"digest":0,"hidden":true'
  say '"append","index":2,"term":1,"digest":"9f86d081"'
  sleep 1
  say '"match","follower":11,"index":2,"next":3'
  say '"commit","index":2'
  say '"apply","index":2,"term":1,"digest":"9f86d081"'
else
  say '"vote","term":1,"for":"127.0.1.1:8300"'
  sleep 1.5
  say '"append","index":1,"term":1,"digest":0,"hidden":true'
  [ "$1 $2" = "n1 diverge" ] && digest=60303ae2 || digest=9f86d081
  say "\"append\",\"index\":2,\"term\":1,\"digest\":\"$digest\""
  sleep 1
  say '"commit","index":2'
  say '"apply","index":2'
fi
echo done
exec sleep 9999
