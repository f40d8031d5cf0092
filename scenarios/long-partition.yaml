# yaml-language-server: $schema=./schema.json
#
# Singapore is cut off for 20 seconds, and catches up over a link that the load already fills by half.
#
# Writes of 4 kB at 50 a second leave a backlog of about 4.1 MB. The link carries 400 kB/s, of which new writes need 210, so
# catching up takes about as long as the partition did. Look at:
#   - the line "recovery": the time to catch up, the peak lag, the data that Singapore lacked, and whether a snapshot was needed;
#   - stale reads in Singapore: they are as old as the partition, and stay stale long after it has ended;
#   - how the time to catch up grows as the load nears the link's capacity:
#       kvorum sweep long-partition --vary workloads.0.ratePerSecond=10,30,50,60
name: long-partition
title: A long partition behind a thin link
description: >-
  Singapore is cut off for 20 seconds while Virginia keeps writing, and the link between them carries 400 kB/s. How long does
  Singapore take to catch up, and how much data is at risk meanwhile?
topology:
  extends: deploy
  links:
    - { a: us-east4, b: asia-southeast1, bandwidthBytesPerSecond: 400000 }
    # After a partition a replica may fetch its backlog from any region.
    - { a: europe-west3, b: asia-southeast1, bandwidthBytesPerSecond: 400000 }
phases:
  - { name: before, duration: 2s }
  - { name: cut, duration: 20s }
  - { name: catching-up, duration: 30s }
workloads:
  - name: writers
    clientRegion: us-east4
    ratePerSecond: 50
    arrivals: fixed
    mix: { write: 100 }
    keys: &documents { prefix: document, count: 100 }
    valueSizeBytes: 4000
  - name: readers
    clientRegion: asia-southeast1
    ratePerSecond: 20
    mix: { eventualRead: 100 }
    keys: *documents
timeline:
  - { at: 2s, for: 20s, name: cable-cut, fault: { kind: partition, a: asia-southeast1 } }
expectations:
  - { metric: catchUpMs, region: asia-southeast1, near: { value: 22000, within: 4000 } }
  - { metric: recovery.peakLagMs, region: asia-southeast1, near: { value: 20500, within: 1500 } }
  - { metric: recovery.peakExposure.bytes, region: asia-southeast1, near: { value: 4200000, within: 400000 } }
  - { metric: recovery.snapshots, region: asia-southeast1, equals: 0 }
  - { metric: staleReads.percent, region: asia-southeast1, phase: cut, above: 80 }
  - { metric: saturation.count, equals: 0 }
  - { metric: durability.lost, equals: 0 }
