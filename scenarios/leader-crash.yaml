# yaml-language-server: $schema=./schema.json
#
# The leader crashes, twice.
#
# Every write is durable in two of the three datacenters of us-east4 before it is acknowledged, so it survives the loss
# of one. The remaining voters time out and elect a new leader, which continues the log. A commit whose response was
# lost is retried with the same id and applied once. Look at:
#   - outages: the time without writes, in three parts: until an election starts, until a leader is elected, until the
#     first commit;
#   - the counters: each acknowledged increment is applied exactly once (drift 0);
#   - reads in Frankfurt: eventual reads are unaffected, and strong reads wait.
name: leader-crash
title: The leader dies under load, and nothing acknowledged is lost
description: >-
  The leader's process is killed twice. How long are writes unavailable, what do remote readers notice, and is every
  acknowledged write applied exactly once?
topology: deploy
phases:
  - { name: quiet, duration: 3s }
  - { name: crashes, duration: 10s }
  - { name: afterwards, duration: 3s }
probes:
  availability: { every: 25ms, timeout: 500ms }
workloads:
  - name: additions
    kind: counter
    clientRegion: us-east4
    clients: 3
    ratePerSecond: 20
    counters: 4
  - name: readers
    clientRegion: europe-west3
    clients: 2
    ratePerSecond: 30
    mix: { write: 10, strongRead: 20, eventualRead: 70 }
    keys: { count: 40, distribution: zipf }
timeline:
  - at: 4s
    fault: { kind: kill, target: leader }
    for: 3s
    name: first-crash
  - when: { event: fault-ended, fault: first-crash }
    after: 1s
    fault: { kind: kill, target: leader }
    for: 3s
    name: second-crash
expectations:
  - { metric: durability.lost, equals: 0 }
  - { metric: workload, workload: additions, count: drift, equals: 0 }
  - { metric: outages.count, equals: 2 }
  - { metric: outages.rtoMs, below: 5000 }
  - { metric: outages.detectMs, above: 0 }
  - { metric: outages.firstCommitMs, below: 1000 }
  - { metric: operations.failed, region: us-east4, equals: 0 }
  - { metric: operations.failed, region: europe-west3, equals: 0 }
  - { metric: eventualReadMs, region: europe-west3, phase: crashes, percentile: p90, below: 30 }
  - { metric: strongReadMs, region: europe-west3, phase: crashes, percentile: max, above: 500 }
  - { metric: strongReadMs, region: europe-west3, phase: afterwards, percentile: p50, timesRttTo: us-east4, below: 1.2 }
