#!/usr/bin/env bash
# A Kubernetes control plane in the current directory. It is process 1 of namespaces that test-cluster.ts makes, so its network has no
# way out and all that it starts ends with it. Prints `ready`, and ends when its standard input does.
set -euo pipefail
[ "$$" -eq 1 ] || {
  echo "this changes the network: test-cluster.ts runs it in namespaces of its own" >&2
  exit 2
}
readonly address=10.244.0.1
# Seconds. A start takes five; a machine under load gets time.
readonly start_timeout=120

start() { "$@" >"$1.log" 2>&1 & }

# Takes the program that was started last, and a command that succeeds once it answers.
await() {
  local program="$1" deadline=$((SECONDS + start_timeout))
  shift
  until "$@" >/dev/null 2>&1; do
    if ! kill -0 "$!" 2>/dev/null || ((SECONDS > deadline)); then
      echo "$program does not answer: $(tail -n 20 "$program.log")" >&2
      exit 3
    fi
    sleep 0.5
  done
}

ip link set lo up
# A fixed MAC address: a bridge otherwise changes it as pods come and go.
ip link add pods address 02:00:00:00:00:01 type bridge
ip address add "$address/24" dev pods
ip link set pods up

token="$(openssl rand -hex 16)"
echo "$token,admin,admin,system:masters" >tokens.csv
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kubernetes -addext "subjectAltName=IP:$address" \
  -keyout server.key -out server.crt 2>openssl.log
cat >"$KUBECONFIG" <<END
apiVersion: v1
kind: Config
clusters: [{ name: test, cluster: { server: "https://$address:6443", certificate-authority: "$PWD/server.crt" } }]
users: [{ name: admin, user: { token: "$token" } }]
contexts: [{ name: test, context: { cluster: test, user: admin } }]
current-context: test
END

start etcd --data-dir etcd
start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address "$address" \
  --tls-cert-file server.crt --tls-private-key-file server.key --token-auth-file tokens.csv --authorization-mode RBAC \
  --service-account-key-file server.key --service-account-signing-key-file server.key --service-account-issuer test \
  --service-cluster-ip-range 10.96.0.0/24 --kubelet-preferred-address-types InternalIP
await kube-apiserver kubectl get --raw /readyz
start kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
start kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
  --flex-volume-plugin-dir "$PWD/plugins" --kube-api-qps 200 --node-monitor-grace-period 1h --node-startup-grace-period 1h
await kube-controller-manager kubectl get serviceaccount default

[ ! -f images.tar ] || source "$(dirname "$0")/worker.sh"

echo ready
cat >/dev/null
