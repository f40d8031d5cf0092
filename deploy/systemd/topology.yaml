# One datacenter, so commits are durable on only one disk. The region is only a name, since no latency is emulated.
name: single
primaryRegion: us-east4
regions:
  - region: us-east4
    datacenters: [main]
