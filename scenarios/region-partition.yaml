# yaml-language-server: $schema=./schema.json
#
# A replica region is partitioned, with its clients.
#
# Singapore and its clients are partitioned from the other regions for seven seconds. The primary region does not need
# it to commit, and is unaffected. In Singapore, eventual reads stay fast and become increasingly stale. Strong reads
# and writes wait for the unreachable leader and time out after five seconds. Bounded reads (at most 1 s old) fail too,
# once no replica there can meet the bound. Look at:
#   - latencies by phase in Singapore: eventual reads take a millisecond throughout, everything else seconds during the
#     partition;
#   - stale reads in Singapore: nearly all of those in the phase `cut`, and up to seven seconds stale;
#   - replication lag: the backlog arrives at once after the partition, with a lag as long as the partition.
name: region-partition
title: A replica region is partitioned, and its reads become stale
description: >-
  Singapore is cut off for seven seconds. Writers in Virginia should not notice; readers in Singapore get a stale value
  or an error. How stale do reads become, and how fast is the recovery?
topology: deploy
phases:
  - { name: whole, duration: 4s }
  - { name: cut, duration: 7s }
  - { name: healed, duration: 4s }
workloads:
  - name: virginia
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 30
    mix: { write: 70, strongRead: 30 }
    keys: &shared { prefix: price, count: 20 }
  - name: singapore
    clientRegion: asia-southeast1
    clients: 2
    ratePerSecond: 40
    mix: { write: 5, strongRead: 5, boundedRead: 10, eventualRead: 80 }
    keys: *shared
    maxStaleness: 1s
timeline:
  - at: 4s
    fault: { kind: partition, a: asia-southeast1 }
    for: 7s
    name: cable
expectations:
  - { metric: durability.lost, equals: 0 }
  - { metric: operations.failed, region: us-east4, equals: 0 }
  - { metric: writeMs, region: us-east4, phase: cut, percentile: p99, below: 50 }
  - { metric: operations.failed, region: asia-southeast1, phase: cut, above: 5 }
  - { metric: operations.errors, code: outcome_unknown, region: asia-southeast1, above: 0 }
  - { metric: eventualReadMs, region: asia-southeast1, phase: cut, percentile: p99, below: 50 }
  - { metric: strongReadMs, region: asia-southeast1, phase: cut, percentile: p50, above: 1000 }
  - { metric: staleReads.percent, region: asia-southeast1, phase: whole, below: 30 }
  - { metric: staleReads.percent, region: asia-southeast1, phase: cut, above: 60 }
  - { metric: staleReads.stalenessMs, region: asia-southeast1, percentile: max, above: 5000, below: 8000 }
  - { metric: replicationLagMs, region: asia-southeast1, phase: whole, percentile: p50, above: 100, below: 150 }
  - { metric: replicationLagMs, region: asia-southeast1, percentile: max, above: 6000, below: 10000 }
  - { metric: operations.failed, region: asia-southeast1, phase: healed, equals: 0 }
