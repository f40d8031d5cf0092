# A namespace per region is also a DNS zone per region, which other Kubernetes clusters can forward to.
apiVersion: v1
kind: Namespace
metadata:
  name: region
  labels:
    kvorum/datacenters: "true"
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
