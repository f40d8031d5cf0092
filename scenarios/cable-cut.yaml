# yaml-language-server: $schema=./schema.json
#
# A submarine cable is cut, and traffic takes a longer route.
#
# Routers quickly find another path, so nothing is lost. The round trip between Virginia and Singapore rises from 220
# ms to 480 ms for six seconds, under load. Replication lag is half a round trip, so it should follow the step up and
# down immediately, and nothing else should change. Look at:
#   - replication lag over time: Singapore's steps up during the fault, Frankfurt's is flat;
#   - stale reads in Singapore: more frequent and staler during the fault;
#   - exposure over time: losing Virginia would lose the writes in flight, so a longer route puts more at risk.
name: cable-cut
title: A submarine cable is cut, and lag follows the longer route
description: >-
  The round trip between Virginia and Singapore more than doubles for six seconds under load. Does the lag follow and
  recover, and are other regions affected?
topology: deploy
phases:
  - { name: short-way, duration: 4s }
  - { name: long-way, duration: 6s }
  - { name: mended, duration: 4s }
workloads:
  - name: writers
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 40
    mix: { write: 80, strongRead: 20 }
    keys: &shared { prefix: price, count: 20 }
  - name: singapore
    clientRegion: asia-southeast1
    ratePerSecond: 20
    mix: { strongRead: 20, eventualRead: 80 }
    keys: *shared
  - name: frankfurt
    clientRegion: europe-west3
    ratePerSecond: 10
    mix: { strongRead: 50, eventualRead: 50 }
    keys: *shared
timeline:
  - at: 4s
    fault: { kind: slow-link, a: us-east4, b: asia-southeast1, rttMs: 480 }
    for: 6s
    name: detour
expectations:
  - { metric: durability.lost, equals: 0 }
  - { metric: replicationLagMs, region: asia-southeast1, phase: short-way, percentile: p50, above: 100, below: 150 }
  - { metric: replicationLagMs, region: asia-southeast1, phase: long-way, percentile: p50, above: 230, below: 280 }
  - { metric: replicationLagMs, region: asia-southeast1, phase: mended, percentile: p50, above: 100, below: 150 }
  - { metric: strongReadMs, region: asia-southeast1, phase: long-way, percentile: p50, above: 470, below: 540 }
  - { metric: eventualReadMs, region: asia-southeast1, phase: long-way, percentile: p50, below: 20 }
  - { metric: staleReads.stalenessMs, region: asia-southeast1, phase: long-way, percentile: max, above: 130 }
  - { metric: replicationLagMs, region: europe-west3, phase: long-way, percentile: p50, above: 40, below: 80 }
  - { metric: writeMs, region: us-east4, phase: long-way, percentile: p50, below: 20 }
  - { metric: operations.failed, region: asia-southeast1, equals: 0 }
