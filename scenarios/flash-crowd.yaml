# yaml-language-server: $schema=./schema.json
#
# A flash crowd: the cluster sheds load.
#
# While Virginia's disks are slow, load rises from 20 to 140 operations a second. With an unbounded queue, every
# operation would eventually time out. Here each datacenter allows 20 operations in flight and rejects more
# immediately. The SDK retries with backoff until the five-second timeout, then fails with `resource_exhausted`, which
# tells the application to slow down. What to look at in the report:
#   - errors of the phase crowd: mostly resource_exhausted. With outcome_unknown (a write) or deadline_exceeded (a
#     read), the operation was admitted at the last moment and timed out before it was on two disks;
#   - latency in that phase: the median is bounded by the client's timeout, and the p99 is among the failed operations;
#   - the phases before and after: the same, since no backlog remains.
name: flash-crowd
title: Seven times the load on slow disks is shed, and leaves no backlog
description: A load spike hits a cluster that limits operations in flight and rejects the rest with resource_exhausted.
topology: deploy
operationsOpenMax: 20
phases:
  - { name: before, duration: 4s }
  - { name: crowd, duration: 6s }
  - { name: leaving, duration: 6s, recorded: false }
  - { name: after, duration: 4s }
workloads:
  - name: regulars
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 20
    mix: { write: 50, strongRead: 50 }
    keys: { prefix: ticket, count: 50 }
  - name: crowd
    phases: [crowd]
    clientRegion: us-east4
    clients: 4
    ratePerSecond: 120
    mix: { write: 100 }
    keys: { prefix: ticket, count: 50 }
timeline:
  - at: 0s
    fault: { kind: slow-disk, target: us-east4, flushMs: 150 }
expectations:
  - { metric: operations.failed, phase: before, region: us-east4, equals: 0 }
  - { metric: operations.errors, phase: crowd, code: resource_exhausted, region: us-east4, above: 40 }
  - { metric: operations.errors, phase: crowd, code: deadline_exceeded, region: us-east4, below: 15 }
  - { metric: operations.errors, phase: crowd, code: outcome_unknown, region: us-east4, below: 120 }
  - { metric: operations.succeeded, phase: crowd, region: us-east4, above: 150 }
  - { metric: writeMs, phase: crowd, region: us-east4, percentile: p50, below: 6000 }
  - { metric: operations.failed, phase: after, region: us-east4, equals: 0 }
  - { metric: writeMs, phase: before, region: us-east4, percentile: p99, below: 800 }
  - { metric: writeMs, phase: after, region: us-east4, percentile: p99, below: 800 }
  - { metric: durability.lost, equals: 0 }
