# yaml-language-server: $schema=./schema.json
#
# A region's relay dies.
#
# Every commit crosses the WAN once per region: one datacenter there, the relay, pulls it, and its sibling pulls from
# the relay. When the relay dies, its sibling detects this and pulls from the primary region itself. Look at:
#   - replication lag in Frankfurt over time: a spike as long as the detection time, then the old level;
#   - eventual reads there: the relay's clients switch to its sibling, and no read fails;
#   - writes in Virginia: unchanged, since commits do not wait for other regions;
#   - the line "recovery": the relay catches up when it returns. The region's lag includes its six seconds of downtime.
name: relay-loss
title: A region's relay dies, and its sibling takes over replication
description: >-
  The relay of Frankfurt is killed under load and comes back later. How far does the region fall behind, and do its readers notice?
topology: deploy
phases:
  - { name: relayed, duration: 4s }
  - { name: takeover, duration: 6s }
  - { name: returned, duration: 5s }
workloads:
  - name: writers
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 40
    mix: { write: 80, strongRead: 20 }
    keys: &shared { prefix: price, count: 20 }
  - name: readers
    clientRegion: europe-west3
    clients: 2
    ratePerSecond: 30
    mix: { eventualRead: 100 }
    keys: *shared
timeline:
  - at: 4s
    fault: { kind: kill, target: "relay:europe-west3" }
    for: 6s
    name: relay
expectations:
  - { metric: durability.lost, equals: 0 }
  - { metric: operations.failed, region: europe-west3, equals: 0 }
  - { metric: operations.failed, region: us-east4, equals: 0 }
  - { metric: replicationLagMs, region: europe-west3, phase: relayed, percentile: p90, below: 200 }
  - { metric: replicationLagMs, region: europe-west3, phase: takeover, percentile: max, above: 5500, below: 12000 }
  - { metric: replicationLagMs, region: europe-west3, phase: returned, percentile: p50, above: 40, below: 80 }
  - { metric: staleReads.percent, region: europe-west3, phase: takeover, below: 30 }
  - { metric: staleReads.stalenessMs, region: europe-west3, percentile: max, above: 300, below: 4000 }
  - { metric: replicationLagMs, region: asia-southeast1, phase: takeover, percentile: p50, above: 100, below: 150 }
  - { metric: writeMs, region: us-east4, phase: takeover, percentile: p99, below: 50 }
