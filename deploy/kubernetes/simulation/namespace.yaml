apiVersion: v1
kind: Namespace
metadata:
  name: kvorum-simulation
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
---
# A simulated cluster needs no real network.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: no-network
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
