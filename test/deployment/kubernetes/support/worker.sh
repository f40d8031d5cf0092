# Part of control-plane.sh: a machine that runs pods from images.tar, with containerd, kubelet, kube-proxy and CoreDNS.

# What they write to fixed paths stays in this mount namespace.
for path in /run /var/log /var/lib; do
  mount -t tmpfs tmpfs "$path"
done
mount --make-rshared /

# A kubelet changes these for the whole machine unless it finds its own values. It is shown files instead.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file="$(mktemp -p /run)"
  echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done

# The kubelet gets a cgroup of its own. test-cluster.ts removes it at the end.
cgroup="$(basename "$PWD")"
cgroups=()
for hierarchy in $(findmnt --list --noheadings --types cgroup,cgroup2 --output TARGET); do
  cgroups+=("$hierarchy/$cgroup")
done
mkdir "${cgroups[@]}"
printf '%s\n' "${cgroups[@]}" >cgroups

mkdir cni
cat >cni/pods.conflist <<END
{
  "cniVersion": "0.4.0",
  "name": "pods",
  "plugins": [{
    "type": "bridge", "bridge": "pods", "isGateway": true, "hairpinMode": true,
    "ipam": { "type": "host-local", "subnet": "10.244.0.0/24", "routes": [{ "dst": "10.96.0.0/24" }] }
  }]
}
END
cat >containerd.toml <<END
version = 2
root = "$PWD/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/kvorum-test-pause:dev"
# Works without CAP_SYS_RESOURCE, which CI machines often lack.
restrict_oom_score_adj = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$PWD/cni" }
END
start containerd --config containerd.toml
await containerd ctr version
ctr --namespace k8s.io images import images.tar >/dev/null

# Answers are kept for 30 s, as kubeadm sets it up.
cat >Corefile <<END
.:53 {
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG test
    ttl 30
  }
  cache 30
}
END
start coredns -conf Corefile
start kube-proxy --kubeconfig "$KUBECONFIG" --hostname-override worker --conntrack-max-per-core 0 --oom-score-adj 0

cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
cgroupRoot: /$cgroup
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ""
failSwapOn: false
oomScoreAdj: 0
syncFrequency: 10s
volumePluginDir: $PWD/plugins
imageGCHighThresholdPercent: 100
evictionHard: { memory.available: 100Mi }
END
start kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --root-dir "$PWD/kubelet" \
  --hostname-override worker --node-ip "$address" --node-labels topology.kubernetes.io/zone=a
await kubelet kubectl wait --for condition=Ready node/worker --timeout 5s
