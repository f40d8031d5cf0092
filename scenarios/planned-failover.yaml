# yaml-language-server: $schema=./schema.json
#
# A planned failover under load.
#
# Maintenance, a storm warning or follow-the-sun traffic can call for moving the primary region without losing writes.
# Frankfurt's datacenters become voters one by one while Virginia still leads. Then the leader transfers leadership to
# one of them, and Virginia's stop voting. Look at:
#   - failovers: planned, in the same epoch, and without a certificate, since nothing is lost;
#   - outages: how long strong writes paused, if at all;
#   - writes by phase: Frankfurt pays the WAN round trip before the failover, and Virginia after it.
name: planned-failover
title: The primary region moves to Frankfurt and nothing is lost
description: >-
  A planned failover under load. How long are writes unavailable, is anything lost, and which clients pay the WAN round
  trip afterwards?
topology: deploy
phases:
  - { name: in-virginia, duration: 4s }
  - { name: moving, duration: 6s }
  - { name: in-frankfurt, duration: 4s }
probes:
  availability: { clientRegion: europe-west3, every: 50ms }
workloads:
  - name: virginia
    kind: counter
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 20
    counters: 4
  - name: frankfurt
    clientRegion: europe-west3
    clients: 2
    ratePerSecond: 20
    mix: { write: 40, strongRead: 30, eventualRead: 30 }
    keys: { count: 20 }
timeline:
  - at: 4s
    fault: { kind: failover, to: europe-west3 }
    name: move
expectations:
  - { metric: durability.lost, equals: 0 }
  - { metric: workload, workload: virginia, count: drift, equals: 0 }
  - { metric: failover.count, equals: 1 }
  - { metric: certificate.count, equals: 0 }
  - { metric: outages.rtoMs, fault: move, below: 3000 }
  - { metric: operations.failed, region: us-east4, equals: 0 }
  - { metric: operations.failed, region: europe-west3, equals: 0 }
  - { metric: eventualReadMs, region: europe-west3, phase: moving, percentile: p99, below: 50 }
  - { metric: writeMs, region: us-east4, phase: in-virginia, percentile: p50, below: 20 }
  - { metric: writeMs, region: us-east4, phase: in-frankfurt, percentile: p50, near: { value: 90, within: 30 } }
  - { metric: writeMs, region: europe-west3, phase: in-virginia, percentile: p50, near: { value: 90, within: 30 } }
  - { metric: writeMs, region: europe-west3, phase: in-frankfurt, percentile: p50, below: 20 }
  - { metric: replicationLagMs, region: us-east4, phase: in-frankfurt, percentile: p50, above: 40, below: 80 }
