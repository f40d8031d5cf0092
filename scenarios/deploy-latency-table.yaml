# yaml-language-server: $schema=./schema.json
#
# The latency table of classic Deno Deploy, cell by cell.
#
# Its KV documentation published read latencies "in our top regions", eventual / strong, in ms:
#
#   North Virginia  us-east4       7 / 7      the leader is there
#   Frankfurt       europe-west3   7 / 94     a replica is there
#   Netherlands     europe-west4  13 / 95     Frankfurt is nearby
#   California      us-west2      72 / 72     no replica is nearer than Virginia
#   Hong Kong       asia-east2    42 / 194    Singapore is nearer than Virginia
#
# Nothing is tuned to match it. The inputs are seven datacenters in three regions, that cloud's public round-trip
# times, and 4 ms of service time, part of which our own processes use. The results show that:
#   - a strong read costs a round trip to the leader, and an eventual read one to the nearest replica;
#   - clients without a nearby replica, as in California, gain nothing from eventual consistency;
#   - a write costs a strong read plus a flush in a second datacenter (writeMs); that column was never published.
name: deploy-latency-table
title: The published latency table of classic Deno Deploy
description: >-
  Strong and eventual read latency in Virginia, Frankfurt, the Netherlands, California and Hong Kong, compared with the
  published table, within 3 ms or 10 %.
topology:
  extends: deploy
  name: deploy-as-published
  profile: { serviceTimeMs: 4 }
warmup: 2s
duration: 10s
workloads:
  - clientRegion: us-east4
    ratePerSecond: 15
    mix: &readers { write: 10, strongRead: 45, eventualRead: 45 }
    keys: &shared { prefix: profile, count: 100 }
  - clientRegion: europe-west3
    ratePerSecond: 15
    mix: *readers
    keys: *shared
  - clientRegion: europe-west4
    ratePerSecond: 15
    mix: *readers
    keys: *shared
  - clientRegion: us-west2
    ratePerSecond: 15
    mix: *readers
    keys: *shared
  - clientRegion: asia-east2
    ratePerSecond: 15
    mix: *readers
    keys: *shared
expectations:
  - { metric: eventualReadMs, region: us-east4, percentile: p50, near: { value: 7, within: 3, percent: 10 } }
  - { metric: strongReadMs, region: us-east4, percentile: p50, near: { value: 7, within: 3, percent: 10 } }
  - { metric: eventualReadMs, region: europe-west3, percentile: p50, near: { value: 7, within: 3, percent: 10 } }
  - { metric: strongReadMs, region: europe-west3, percentile: p50, near: { value: 94, within: 3, percent: 10 } }
  - { metric: eventualReadMs, region: europe-west4, percentile: p50, near: { value: 13, within: 3, percent: 10 } }
  - { metric: strongReadMs, region: europe-west4, percentile: p50, near: { value: 95, within: 3, percent: 10 } }
  - { metric: eventualReadMs, region: us-west2, percentile: p50, near: { value: 72, within: 3, percent: 10 } }
  - { metric: strongReadMs, region: us-west2, percentile: p50, near: { value: 72, within: 3, percent: 10 } }
  - { metric: eventualReadMs, region: asia-east2, percentile: p50, near: { value: 42, within: 3, percent: 10 } }
  - { metric: strongReadMs, region: asia-east2, percentile: p50, near: { value: 194, within: 3, percent: 10 } }
  - { metric: writeMs, region: us-east4, percentile: p50, atMost: 10 }
  - { metric: durability.lost, equals: 0 }
