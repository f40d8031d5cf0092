# yaml-language-server: $schema=./schema.json
#
# The adversary: a bug that low latency hides.
#
# An application writes, then reads its write at eventual consistency. With three local replicas it can miss the write
# for less than a millisecond, so tests pass or are dismissed as flaky. In production it fails when a link is slow. The
# adversary makes every eventual read as stale as allowed, here half a second, so the bug shows immediately on any
# machine. Without the `adversary` line the first three expectations fail.
# What to look at in the report:
#   - readYourWrites: eventual-app nearly always misses its own write; session-app never does, at no extra cost;
#   - bounded reads (200 ms): never staler than their bound.
name: adversary
title: Reading your own write at eventual mostly works on a laptop, and fails under the adversary
description: >-
  The same application with eventual reads and with a session, on three local replicas, with the adversary on.
topology: local
adversary: 500ms
duration: 8s
workloads:
  - name: eventual-app
    kind: traveller
    clientRegion: local
    itinerary: [local]
    clients: 2
    ratePerSecond: 20
    consistency: eventual
  - name: session-app
    kind: traveller
    clientRegion: local
    itinerary: [local]
    clients: 2
    ratePerSecond: 20
    consistency: session
  - name: dashboard
    clientRegion: local
    ratePerSecond: 20
    mix: { write: 20, boundedRead: 80 }
    keys: { prefix: sales, count: 5 }
    maxStaleness: 200ms
expectations:
  - { metric: workload, workload: eventual-app, count: readYourWrites, above: 100 }
  - { metric: staleReads.percent, region: local, above: 20 }
  - { metric: staleReads.stalenessMs, region: local, percentile: p50, above: 20 }
  - { metric: workload, workload: session-app, count: readYourWrites, equals: 0 }
  - { metric: workload, workload: session-app, count: monotonicReads, equals: 0 }
  - { metric: sessionReadMs, region: local, percentile: p50, below: 50 }
  - { metric: boundedReadMs, region: local, percentile: p50, below: 50 }
