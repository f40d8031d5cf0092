# yaml-language-server: $schema=./schema.json
#
# YCSB's six core workloads in sequence, from Frankfurt.
#
# Compares read-heavy and write-heavy applications an ocean away from the leader. Each workload has its own phase, so
# that the report shows them side by side. What to look at:
#   - a and f are half writes, which take a round trip each; b, c and d rarely need one;
#   - f reads before it writes: two round trips;
#   - a has stale reads, and d almost none: it reads its latest writes, whose entries arrive with their
#     acknowledgements.
name: ycsb
title: YCSB a to f from Frankfurt, against a leader in Virginia
description: Six mixes in six phases; what each costs far from the leader, and how stale its reads are.
topology: deploy
phases:
  - { name: a, duration: 3s }
  - { name: b, duration: 3s }
  - { name: c, duration: 3s }
  - { name: d, duration: 3s }
  - { name: e, duration: 3s }
  - { name: f, duration: 3s }
workloads:
  - ycsb: a
    phases: [a]
    clientRegion: europe-west3
    clients: 2
    ratePerSecond: 60
    keys: &users { prefix: user, count: 100 }
  - { ycsb: b, phases: [b], clientRegion: europe-west3, clients: 2, ratePerSecond: 60, keys: *users }
  - { ycsb: c, phases: [c], clientRegion: europe-west3, clients: 2, ratePerSecond: 60, keys: *users }
  - { ycsb: d, phases: [d], clientRegion: europe-west3, clients: 2, ratePerSecond: 60, keys: *users }
  - { ycsb: e, phases: [e], clientRegion: europe-west3, clients: 2, ratePerSecond: 60, keys: *users }
  - { ycsb: f, phases: [f], clientRegion: europe-west3, clients: 2, ratePerSecond: 60, keys: *users }
expectations:
  - { metric: writeMs, phase: a, region: europe-west3, percentile: p50, timesRttTo: us-east4, atLeast: 1, below: 1.5 }
  - {
      metric: transactionMs,
      phase: f,
      region: europe-west3,
      percentile: p50,
      timesRttTo: us-east4,
      atLeast: 2,
      below: 3,
    }
  - { metric: eventualReadMs, phase: c, region: europe-west3, percentile: p50, timesRttTo: us-east4, below: 0.3 }
  - { metric: listMs, phase: e, region: europe-west3, percentile: p50, timesRttTo: us-east4, below: 0.5 }
  - { metric: staleReads.stale, phase: c, region: europe-west3, atMost: 3 }
  - { metric: staleReads.stale, phase: a, region: europe-west3, above: 0 }
  - { metric: staleReads.percent, phase: d, region: europe-west3, below: 10 }
  - { metric: operations.failed, region: europe-west3, equals: 0 }
