# A datacenter has the name of its pod.
name: kubernetes
primaryRegion: us-east4
regions:
  - region: us-east4
    datacenters: [us-east4-0, us-east4-1, us-east4-2]
  - region: europe-west3
    datacenters: [europe-west3-0, europe-west3-1]
  - region: asia-southeast1
    datacenters: [asia-southeast1-0, asia-southeast1-1]
