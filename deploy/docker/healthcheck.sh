#!/bin/bash
# The image's health check: asks this container's datacenter whether it is ready. Starting Node every few seconds in
# each container would show in the cluster's latencies, so only TLS uses it.
case "$KVORUM_HOST" in
  "" | 0.0.0.0 | ::) host=127.0.0.1 ;;
  *) host=$KVORUM_HOST ;;
esac
exec 3<>"/dev/tcp/$host/$KVORUM_HTTP_PORT" || exit 1
# Bash writes each line separately, and a port with TLS may close the connection after the first.
trap '' PIPE
printf 'GET /readyz HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3 2>/dev/null
read -r -t 4 -N 4096 response <&3 2>/dev/null
# TLS can be set by a variable, a flag or a file, so the port decides: with TLS it closes without an HTTP response.
# A status above 128 is a timeout.
(($? > 128)) || [[ $response == HTTP/* ]] || exec node "${0%/*}/healthcheck-tls.mjs"
echo "${response#*$'\r\n\r\n'}"
[[ $response == HTTP/1.?\ 200\ * ]]
