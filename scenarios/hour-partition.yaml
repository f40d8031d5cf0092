# yaml-language-server: $schema=./schema.json
#
# Singapore is cut off for an hour from a database of 5 GB, and catches up over a link of 10 MB/s.
#
# Writes of 4 kB at 250 a second leave a backlog of 3.7 GB. If the log was compacted meanwhile, Singapore needs a snapshot, and then
# the writes that were made since: about 5.1 GB / (10 - 1) MB/s. If not, it needs 3.7 GB / (10 - 1) MB/s. The run is sampled, and its ranges
# cover both cases.
#       kvorum run hour-partition --on sim
name: hour-partition
title: A one-hour partition with 5 GB of data
description: >-
  Singapore is cut off for an hour while Virginia writes 1 MB/s to a database of 5 GB. The link between them carries 10 MB/s. How
  long does Singapore take to catch up?
clocks: [sim]
topology:
  extends: deploy
  links:
    - { a: us-east4, b: asia-southeast1, bandwidthBytesPerSecond: 10000000 }
    # After a partition a replica may fetch its backlog from any region.
    - { a: europe-west3, b: asia-southeast1, bandwidthBytesPerSecond: 10000000 }
phases:
  - { name: before, duration: 1m }
  - { name: cut, duration: 1h }
  - { name: catching-up, duration: 14m }
workloads:
  - name: writers
    clientRegion: us-east4
    ratePerSecond: 250
    mix: { write: 100 }
    keys: &documents { prefix: document, count: 1250000 }
    valueSizeBytes: 4000
    preload: true
  - name: readers
    clientRegion: asia-southeast1
    ratePerSecond: 50
    mix: { eventualRead: 100 }
    keys: *documents
timeline:
  - { at: 1m, for: 1h, name: cable-cut, fault: { kind: partition, a: asia-southeast1 } }
expectations:
  - { metric: catchUpMs, region: asia-southeast1, near: { value: 490000, within: 90000 } }
  - { metric: recovery.peakExposure.bytes, region: asia-southeast1, near: { value: 3900000000, within: 420000000 } }
  - { metric: recovery.snapshots, region: asia-southeast1, atMost: 1 }
  - { metric: saturation.count, equals: 0 }
  - { metric: durability.lost, equals: 0 }
