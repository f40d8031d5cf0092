# A name for each pod. Datacenters must find each other to become ready, and while one hands over.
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
# What clients open: any datacenter of the region that is ready.
apiVersion: v1
kind: Service
metadata:
  name: kvorum
spec:
  selector: { app.kubernetes.io/name: kvorum }
  ports:
    - { name: grpc, port: 7400 }
    - { name: https, port: 8400 }
