# For a region in its own Kubernetes cluster. Labels do not work across clusters, so peers are matched by address.
# Fill in the pod ranges of the other two.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: other-clusters
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: kvorum }
  policyTypes: [Ingress, Egress]
  ingress:
    - from: &others
        - ipBlock: { cidr: 10.20.0.0/16 }
        - ipBlock: { cidr: 10.30.0.0/16 }
      ports: [{ port: 7400 }, { port: 8400 }]
  egress:
    - to: *others
      ports: [{ port: 7400 }, { port: 8400 }]
