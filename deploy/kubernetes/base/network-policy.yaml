# Datacenters may reach each other and DNS. Other clients need a label on their namespace.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kvorum
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: kvorum }
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: { kvorum/datacenters: "true" }
          podSelector:
            matchLabels: { app.kubernetes.io/name: kvorum }
        - namespaceSelector:
            matchLabels: { kvorum/clients: "true" }
      ports: [{ port: 7400 }, { port: 8400 }]
    - from:
        - namespaceSelector:
            matchLabels: { kvorum/monitoring: "true" }
      ports: [{ port: 8400 }]
  egress:
    - to:
        - namespaceSelector:
            matchLabels: { kvorum/datacenters: "true" }
          podSelector:
            matchLabels: { app.kubernetes.io/name: kvorum }
      ports: [{ port: 7400 }, { port: 8400 }]
    # Traces, by OTLP.
    - to:
        - namespaceSelector:
            matchLabels: { kvorum/monitoring: "true" }
      ports: [{ port: 4317 }, { port: 4318 }]
    # To any address: DNS may be a node-local cache, which no selector matches.
    - ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
