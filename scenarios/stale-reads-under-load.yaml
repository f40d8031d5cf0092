# yaml-language-server: $schema=./schema.json
#
# Stale reads under load: the lag stays constant, while the share of stale reads grows.
#
# Lag depends on distance: half a round trip to Singapore, at four writes a second or forty. The share of stale reads
# depends on load: a read is stale if its key was written within the last half round trip, which is likelier for hot
# keys. So an application that works on a quiet day reads stale data on a busy one, although the cluster has not
# degraded. What to look at in the report:
#   - replication lag in the phases quiet and busy: the same;
#   - stale reads in the same two phases: several times as many;
#   - staleness: never much more than the lag. Stale reads become more frequent, not staler.
name: stale-reads-under-load
title: Ten times the writes, the same lag, several times the stale reads
description: >-
  Clients in Virginia write twenty hot keys, first at a low rate and then at a high one. Frankfurt and Singapore read
  them with eventual consistency throughout.
topology: deploy
warmup: 1s
phases:
  - { name: quiet, duration: 7s }
  - { name: busy, duration: 7s }
workloads:
  - name: editors
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 4
    mix: { write: 100 }
    keys: &articles { prefix: article, count: 20, distribution: zipf }
  - name: crowd
    phases: [busy]
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 40
    mix: { write: 100 }
    keys: *articles
  - name: readers-in-frankfurt
    clientRegion: europe-west3
    ratePerSecond: 30
    mix: { eventualRead: 100 }
    keys: *articles
  - name: readers-in-singapore
    clientRegion: asia-southeast1
    ratePerSecond: 30
    mix: { eventualRead: 100 }
    keys: *articles
expectations:
  - {
      metric: replicationLagMs,
      phase: quiet,
      region: asia-southeast1,
      percentile: p50,
      timesRttTo: us-east4,
      above: 0.5,
      below: 0.7,
    }
  - {
      metric: replicationLagMs,
      phase: busy,
      region: asia-southeast1,
      percentile: p50,
      timesRttTo: us-east4,
      above: 0.5,
      below: 0.7,
    }
  - { metric: staleReads.percent, phase: quiet, region: asia-southeast1, below: 14 }
  - { metric: staleReads.percent, phase: busy, region: asia-southeast1, above: 20 }
  - { metric: staleReads.percent, phase: quiet, region: europe-west3, below: 8 }
  - { metric: staleReads.percent, phase: busy, region: europe-west3, above: 8 }
  - {
      metric: staleReads.stalenessMs,
      phase: busy,
      region: asia-southeast1,
      percentile: p90,
      timesRttTo: us-east4,
      below: 1.0,
    }
  - { metric: eventualReadMs, phase: busy, region: asia-southeast1, percentile: p50, timesRttTo: us-east4, below: 0.3 }
