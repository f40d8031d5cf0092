# yaml-language-server: $schema=SCHEMA
#
# The primary region moves, as planned. (Describe what the scenario shows, and where to look in the report.)
#
# The new region's datacenters become voters, one of them becomes the leader, and the old voters become learners. Clients
# see a pause and lose nothing. With `force: true` the new region takes over without the old one: unreplicated writes are
# lost, and the report lists them in a certificate.
name: NAME
title: The primary region moves to Frankfurt
topology: deploy
# Parts of the measured time, instead of a duration: expectations may name one.
phases:
  - { name: before, duration: 5s }
  - { name: moving, duration: 5s }
  - { name: after, duration: 5s }
workloads:
  - clientRegion: us-east4
    ratePerSecond: 10
    mix: { write: 50, strongRead: 50 }
    keys: &shared { count: 20 }
  - clientRegion: europe-west3
    ratePerSecond: 10
    mix: { write: 50, strongRead: 50 }
    keys: *shared
probes:
  availability: { every: 50ms }
timeline:
  - { at: 5s, fault: { kind: failover, to: europe-west3 } }
expectations:
  # Strong reads are fast near the primary region, so the failover changes which clients benefit.
  - { metric: strongReadMs, region: us-east4, phase: before, percentile: p50, below: 20 }
  - { metric: strongReadMs, region: europe-west3, phase: after, percentile: p50, below: 20 }
  - { metric: failover.count, equals: 1 }
  - { metric: durability.lost, equals: 0 }
