# yaml-language-server: $schema=./schema.json
#
# Writes of 4 kB over a 400 kB/s link to Singapore: the starting point for the sweeps of docs/guides/what-if.md.
#
# Look at the line "links" of the report. At 50 writes a second the link is half full, and lag is little more than the one-way
# delay. Near 97 it is full, and lag grows for as long as the load lasts:
#   kvorum sweep thin-link --vary workloads.0.ratePerSecond=25,50,90,110
name: thin-link
title: Replication over a thin link to Singapore
description: >-
  Clients in Virginia write 4 kB values, and the link to Singapore carries 400 kB/s. How much load fits before Singapore
  falls behind?
topology:
  extends: deploy
  links:
    - { a: us-east4, b: asia-southeast1, bandwidthBytesPerSecond: 400000 }
duration: 20s
workloads:
  - clientRegion: us-east4
    ratePerSecond: 50
    mix: { write: 100 }
    keys: { prefix: document, count: 1000 }
    valueSizeBytes: 4000
expectations:
  - { metric: replicationLagMs, region: asia-southeast1, percentile: p99, below: 1000 }
  - { metric: saturation.count, equals: 0 }
  - { metric: durability.lost, equals: 0 }
