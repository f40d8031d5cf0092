#!/usr/bin/env bash
# Prints one region's Secret, from a directory that `kvorum cert` wrote. It omits the keys of the CA and other regions.
#
#   deploy/kubernetes/secret.sh DIRECTORY REGION | kubectl apply --server-side -f -
set -euo pipefail
shopt -s extglob nullglob

fail() {
  echo "$*" >&2
  exit 2
}

[ "$#" -eq 2 ] || fail "usage: $0 DIRECTORY REGION"
readonly directory="$1" region="$2"

files=()
for certificate in "$directory/$region"-+([0-9]).crt; do
  files+=("$certificate" "${certificate%.crt}.key")
done
[ "${#files[@]}" -gt 0 ] || fail "$directory has no certificate of $region: expected $region-0.crt"
files+=("$directory/ca.crt" "$directory/root.token")

kubectl create secret generic kvorum --namespace "kvorum-$region" "${files[@]/#/--from-file=}" --dry-run=client --output yaml
