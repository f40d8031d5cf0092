# yaml-language-server: $schema=./schema.json
#
# Gray failure: nothing is down, but something is slow.
#
# A dead node is easy to handle. A slow one answers every ping and delays everything that depends on it. Here three
# things become slow in turn: a follower's disk, the leader's disk, and the link to Singapore. Look at:
#   - writes in each phase. A commit needs two of three disks, so a slow follower costs nothing. A slow leader delays
#     all clients: it reports no entry before that is on its own disk;
#   - strong reads while the leader is slow: they need no disk, but queue behind writes, since the leader works
#     sequentially;
#   - the fix: after a leadership transfer, writes are fast again although the disk is still slow (`handed-over`);
#   - replication lag in Singapore during `slow-link`: half of the slower round trip, while Frankfurt is unaffected.
name: gray-failure
title: A slow disk, another slow disk, a slow link
description: >-
  A follower's disk takes 80 ms longer per flush, then the leader's, then the round trip to Singapore doubles. Which
  clients are affected, and what helps?
topology: deploy
phases:
  - { name: healthy, duration: 3s }
  - { name: follower-disk, duration: 3s }
  - { name: leader-disk, duration: 3s }
  - { name: handed-over, duration: 3s }
  - { name: slow-link, duration: 3s }
workloads:
  - name: virginia
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 40
    mix: { write: 70, strongRead: 30 }
    keys: &shared { prefix: price, count: 20 }
  - name: singapore
    clientRegion: asia-southeast1
    ratePerSecond: 10
    mix: { eventualRead: 100 }
    keys: *shared
timeline:
  - at: 3s
    fault: { kind: slow-disk, target: follower, flushMs: 80 }
    for: 3s
    name: follower-disk
  - at: 6s
    fault: { kind: slow-disk, target: leader, flushMs: 80 }
    for: 6s
    name: leader-disk
  - at: 8900ms
    fault: { kind: transfer-leadership }
    name: hand-over
  - at: 12s
    fault: { kind: slow-link, a: us-east4, b: asia-southeast1, rttMs: 440 }
    for: 3s
    name: slow-link
expectations:
  - { metric: durability.lost, equals: 0 }
  - { metric: operations.failed, region: us-east4, equals: 0 }
  - { metric: writeMs, region: us-east4, phase: healthy, percentile: p50, below: 20 }
  - { metric: writeMs, region: us-east4, phase: follower-disk, percentile: p50, below: 20 }
  - { metric: writeMs, region: us-east4, phase: leader-disk, percentile: p50, above: 80, below: 400 }
  - { metric: writeMs, region: us-east4, phase: handed-over, percentile: p50, below: 20 }
  - { metric: eventualReadMs, region: asia-southeast1, phase: leader-disk, percentile: p99, below: 50 }
  - { metric: replicationLagMs, region: asia-southeast1, phase: healthy, percentile: p50, above: 100, below: 150 }
  - { metric: replicationLagMs, region: asia-southeast1, phase: slow-link, percentile: p50, above: 210, below: 270 }
  - { metric: replicationLagMs, region: europe-west3, phase: slow-link, percentile: p50, above: 40, below: 80 }
  - { metric: writeMs, region: us-east4, phase: slow-link, percentile: p50, below: 20 }
