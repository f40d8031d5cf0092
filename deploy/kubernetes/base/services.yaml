# A DNS name for each pod. Datacenters must find each other before they are ready, and during a leadership transfer.
apiVersion: v1
kind: Service
metadata:
  name: datacenters
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: kvorum }
  ports:
    - { name: grpc, port: 7400 }
    - { name: https, port: 8400 }
---
# The client endpoint: any ready datacenter of the region.
apiVersion: v1
kind: Service
metadata:
  name: kvorum
spec:
  selector: { app.kubernetes.io/name: kvorum }
  ports:
    - { name: grpc, port: 7400 }
    - { name: https, port: 8400 }
