# The default of `docker run kvorum`: one region with one datacenter. Commits are durable on only one disk.
name: single
primaryRegion: us-east4
regions:
  - region: us-east4
    datacenters: [us-east4-a]
