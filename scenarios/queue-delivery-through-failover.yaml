# yaml-language-server: $schema=./schema.json
#
# Queue delivery through a crash and a failover: every message arrives, some arrive twice.
#
# Orders are enqueued and handled in Frankfurt and Virginia. First the leader crashes; then a planned failover moves
# the primary region to Frankfurt. An acknowledged message is durable in two datacenters like any other write, and is
# redelivered if the handler's acknowledgement is lost. What to look at in the report:
#   - undelivered: 0, through both;
#   - duplicates: allowed, and few; handlers must be idempotent;
#   - queue delivery: milliseconds at p50, and at most the seconds of the outage.
name: queue-delivery-through-failover
title: Every message is delivered through a leader crash and a planned failover
description: Producers and listeners in two regions while the leader crashes and the primary region moves to Frankfurt.
topology: deploy
duration: 18s
workloads:
  - name: orders
    kind: queue
    clientRegion: us-east4
    listenerRegion: us-east4
    clients: 2
    ratePerSecond: 15
    listeners: 2
    handling: 20ms
  - name: letters
    kind: queue
    clientRegion: europe-west3
    listenerRegion: europe-west3
    ratePerSecond: 10
    handling: 20ms
probes:
  availability: { every: 100ms }
timeline:
  - { at: 4s, fault: { kind: kill, target: leader }, for: 3s, name: crash }
  - { when: { event: fault-ended, fault: crash }, after: 2s, fault: { kind: failover, to: europe-west3 } }
expectations:
  - { metric: workload, workload: orders, count: undelivered, equals: 0 }
  - { metric: workload, workload: letters, count: undelivered, equals: 0 }
  - { metric: workload, workload: orders, count: delivered, above: 150 }
  - { metric: workload, workload: letters, count: delivered, above: 100 }
  - { metric: workload, workload: orders, count: duplicates, atMost: 30 }
  - { metric: queueDeliveryMs, region: us-east4, percentile: p50, below: 60 }
  - { metric: queueDeliveryMs, region: europe-west3, percentile: p50, below: 150 }
  - { metric: durability.lost, equals: 0 }
  - { metric: failover.count, equals: 1 }
  - { metric: outages.count, atLeast: 1 }
  - { metric: outages.rtoMs, below: 10000 }
