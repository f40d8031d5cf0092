#!/bin/bash
# The image's health check: asks this container's datacenter whether it is serving. Starting Node every few seconds in
# each container would show in the cluster's latencies, so only TLS uses it.
[ -z "$KVORUM_TLS_CERT" ] || exec node "${0%/*}/healthcheck-tls.mjs"

case "$KVORUM_HOST" in
  "" | 0.0.0.0 | ::) host=127.0.0.1 ;;
  *) host=$KVORUM_HOST ;;
esac
exec 3<>"/dev/tcp/$host/$KVORUM_HTTP_PORT" || exit 1
printf 'GET /healthz HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3
read -r -t 4 -N 4096 response <&3
echo "${response#*$'\r\n\r\n'}"
[[ $response == HTTP/1.?\ 200\ * ]]
