#!/bin/sh
# A real client of S3 gets the documented answers from the object store, and one that it lacks ends the run.
#
#   object_store.sh PROGRAM
set -eu
program=$(realpath "$1")
scenario=$(dirname "$(realpath "$0")")/object_store/boto3.txtpb

if ! /usr/bin/python3 -c 'import boto3' 2>/dev/null; then
  echo "python3-boto3 is missing"
  [ -n "${CI-}" ] || exit 77
  exit 1
fi

"$program" run "$scenario" --allow-programs

status=0
output=$("$program" run "$scenario" --allow-programs --set \
  "workload.test.command=/usr/bin/python3 -c 'import urllib.request as r; r.urlopen(\"http://photos.s3:9000/?versioning\")'" 2>&1) ||
  status=$?
echo "$output"
[ "$status" = 2 ] && echo "$output" | grep -q 'unsupported.*s3 does not serve GET /BUCKET?versioning'
