# yaml-language-server: $schema=./schema.json
#
# A one-way partition.
#
# The leader's outgoing messages are dropped, while incoming ones arrive. A system that assumes symmetric links hangs
# here: the leader keeps accepting writes that can never commit. In kvorum the followers time out and elect a new
# leader, and the old one steps down because no majority acknowledges it. Look at:
#   - outages: one, as long as an election, although the fault lasts seven seconds;
#   - strong reads in Frankfurt: a client cannot tell whether its request or the response was lost. It retries once a
#     probe has found the new leader or its ping has timed out, so the earliest reads wait longer than the outage;
#   - the increments: none is lost or applied twice, although many were retried, some at another datacenter.
name: asymmetric-partition
title: The leader can receive but cannot send
description: >-
  The leader's outgoing messages are dropped, and its incoming ones arrive. How long does the cluster take to detect it,
  and what do clients notice?
topology: deploy
phases:
  - { name: whole, duration: 3s }
  - { name: one-way, duration: 7s }
  - { name: healed, duration: 4s }
probes:
  availability: { every: 50ms }
workloads:
  - name: additions
    kind: counter
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 20
    counters: 4
  - name: europeans
    clientRegion: europe-west3
    clients: 2
    ratePerSecond: 20
    mix: { write: 30, strongRead: 30, eventualRead: 40 }
    keys: { count: 20 }
timeline:
  - at: 3s
    fault: { kind: partition, a: leader, oneWay: true }
    for: 7s
    name: unheard
expectations:
  - { metric: durability.lost, equals: 0 }
  - { metric: workload, workload: additions, count: drift, equals: 0 }
  - { metric: outages.count, fault: unheard, atLeast: 1, atMost: 5 }
  - { metric: outages.rtoMs, below: 5000 }
  - { metric: outages.electMs, below: 1000 }
  - { metric: operations.failed, region: us-east4, equals: 0 }
  - { metric: operations.failed, region: europe-west3, equals: 0 }
  - { metric: strongReadMs, region: europe-west3, phase: one-way, percentile: max, above: 1000, below: 5000 }
  - { metric: eventualReadMs, region: europe-west3, phase: one-way, percentile: p90, below: 50 }
  - { metric: strongReadMs, region: europe-west3, phase: healed, percentile: p50, timesRttTo: us-east4, below: 1.3 }
