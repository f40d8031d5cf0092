# yaml-language-server: $schema=./schema.json
#
# A noisy neighbour: one client's large values saturate the link to Singapore.
#
# The link between Virginia and Singapore carries 400 kB/s. That is enough for small writes, until a client in Virginia
# writes 60 kB values faster than the link can ship them. Singapore falls seconds behind for every key, since there is
# one log. Frankfurt has its own link and is unaffected. When the large writes stop, Singapore catches up. What to look
# at in the report:
#   - replication lag in Singapore in the phases before, noisy and after;
#   - replication lag in Frankfurt: the same throughout;
#   - stale reads in Singapore in the noisy phase, of keys that the neighbour never wrote.
name: noisy-neighbour
title: Large values saturate a slow link, and only the region behind it lags
description: A tenant writes 60 kB values while the link to Singapore carries 400 kB per second; Frankfurt is the control group.
topology: deploy
phases:
  - { name: before, duration: 5s }
  - { name: noisy, duration: 6s }
  - { name: settling, duration: 5s, recorded: false }
  - { name: after, duration: 5s }
workloads:
  - name: virginia
    clientRegion: us-east4
    ratePerSecond: 10
    mix: { write: 100 }
    keys: &cart { prefix: cart, count: 20, distribution: zipf }
  - name: frankfurt
    clientRegion: europe-west3
    ratePerSecond: 15
    mix: { eventualRead: 100 }
    keys: *cart
  - name: singapore
    clientRegion: asia-southeast1
    ratePerSecond: 15
    mix: { eventualRead: 100 }
    keys: *cart
  - name: neighbour
    phases: [noisy]
    clientRegion: us-east4
    ratePerSecond: 10
    arrivals: fixed
    mix: { write: 100 }
    keys: { prefix: video, count: 10 }
    valueSizeBytes: 60000
timeline:
  - at: 0s
    fault: { kind: bandwidth, a: us-east4, b: asia-southeast1, bytesPerSecond: 400000 }
expectations:
  - {
      metric: replicationLagMs,
      phase: before,
      region: asia-southeast1,
      percentile: p50,
      timesRttTo: us-east4,
      below: 0.7,
    }
  - { metric: replicationLagMs, phase: noisy, region: asia-southeast1, percentile: p90, above: 1000 }
  - {
      metric: replicationLagMs,
      phase: after,
      region: asia-southeast1,
      percentile: p50,
      timesRttTo: us-east4,
      below: 0.7,
    }
  - { metric: replicationLagMs, phase: noisy, region: europe-west3, percentile: p90, timesRttTo: us-east4, below: 1.5 }
  - { metric: staleReads.percent, phase: noisy, region: asia-southeast1, above: 20 }
  - { metric: staleReads.percent, phase: noisy, region: europe-west3, below: 15 }
  - { metric: writeMs, phase: noisy, region: us-east4, percentile: p50, below: 150 }
  - { metric: durability.lost, equals: 0 }
