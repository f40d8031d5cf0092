# yaml-language-server: $schema=./schema.json
#
# The failure table of classic Deno Deploy, row by row.
#
# Its KV documentation promised these bounds on lost writes (RPO) and on the time until writes resume (RTO):
#
#   one datacenter of the primary region is lost                     RPO 0        RTO < 5 s
#   any number of datacenters of a replica region are lost           RPO 0        RTO < 5 s
#   two or more datacenters of the primary region are lost           RPO < 60 s   not stated
#   and: replication to another region typically takes less than 10 s
#
# Each row is a phase, and each cell is measured. RTO is measured by a client in California, which has no datacenter,
# writing ten times a second with a half-second timeout. RPO is measured by comparing every acknowledged write with the
# final log. Look at:
#   - `datacenter-lost`: the leader dies, which is the worst case; the outage is one election;
#   - `replica-region-lost`: no outage, since commits do not wait for other regions. Readers in Frankfurt are served by
#     the next region, an ocean away, and no read fails;
#   - `primary-region-lost`: without two of three voters there is no quorum. An operator must fail over to Frankfurt,
#     and the certificate lists the lost writes: the oldest is about a second old, not sixty. The links are cut before
#     the datacenters die, so that there are writes to lose. It lists no write from the other phases, which would be
#     older.
name: deploy-failure-table
title: The published failure table of classic Deno Deploy
description: >-
  A datacenter of the primary region is lost, then a replica region, then the primary region itself. How much is lost
  each time, and when do writes resume?
topology: deploy
regionLease: 2s
phases:
  - { name: healthy, duration: 2s }
  - { name: datacenter-lost, duration: 4s }
  - { name: replica-region-lost, duration: 4s }
  - { name: primary-region-lost, duration: 14s }
probes:
  availability: { clientRegion: us-west2, every: 100ms, timeout: 500ms }
workloads:
  - name: virginia
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 30
    mix: { write: 100 }
    keys: &shared { prefix: order, count: 50 }
  - name: frankfurt
    clientRegion: europe-west3
    clients: 2
    ratePerSecond: 20
    mix: { strongRead: 40, eventualRead: 60 }
    keys: *shared
timeline:
  - at: 2s
    fault: { kind: kill, target: leader }
    for: 3s
    name: datacenter
  - at: 6s
    fault: { kind: kill, target: europe-west3 }
    for: 3s
    name: replica-region
  # Frankfurt must be back before it can take over, and on a slow machine its processes take seconds to start.
  # Each `after` counts from the step before it.
  - when: &frankfurt-is-back { event: fault-ended, fault: replica-region }
    after: 1500ms
    fault: { kind: partition, a: us-east4 }
    for: 8s
    name: primary-region
  - when: *frankfurt-is-back
    after: 300ms
    fault: { kind: kill, target: us-east4-a }
    for: 8s
  - when: *frankfurt-is-back
    fault: { kind: kill, target: us-east4-b }
    for: 8s
  - when: *frankfurt-is-back
    after: 700ms
    fault: { kind: failover, to: europe-west3, force: true }
    name: decision
expectations:
  # Replication.
  - { metric: replicationLagMs, region: europe-west3, phase: healthy, percentile: p99, below: 10000 }
  - { metric: replicationLagMs, region: asia-southeast1, phase: healthy, percentile: p99, below: 10000 }
  # One datacenter of the primary region.
  - { metric: outages.count, fault: datacenter, equals: 1 }
  - { metric: outages.rtoMs, fault: datacenter, below: 5000 }
  - { metric: operations.failed, region: us-east4, phase: datacenter-lost, equals: 0 }
  # Any number of datacenters of a replica region.
  - { metric: outages.count, fault: replica-region, equals: 0 }
  - { metric: operations.failed, region: europe-west3, phase: replica-region-lost, equals: 0 }
  - { metric: eventualReadMs, region: europe-west3, phase: healthy, percentile: p50, below: 20 }
  - { metric: eventualReadMs, region: europe-west3, phase: replica-region-lost, percentile: p50, above: 80, below: 150 }
  - { metric: eventualReadMs, region: europe-west3, phase: replica-region-lost, percentile: max, below: 5000 }
  - { metric: writeMs, region: us-east4, phase: replica-region-lost, percentile: p50, below: 50 }
  # Two or more datacenters of the primary region.
  - { metric: outages.count, fault: primary-region, equals: 1 }
  - { metric: outages.rtoMs, fault: primary-region, below: 6000 }
  - { metric: certificate.count, equals: 1 }
  - { metric: certificate.commits, above: 0 }
  - { metric: certificate.oldestAgeMs, below: 3000 }
  - { metric: rpoExposure.ageMs, region: asia-southeast1, below: 60000 }
  # No other acknowledged write is lost.
  - { metric: durability.lost, above: 0 }
  - { metric: durability.lostUncertified, equals: 0 }
