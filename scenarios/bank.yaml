# yaml-language-server: $schema=./schema.json
#
# The bank: under any fault, every snapshot of all accounts has the same total.
#
# Atomic writes with checks transfer money between accounts, and readers in three regions read all accounts at once. An
# eventual read may see stale balances, but never half a transfer: a replica applies an entry atomically, and a batch
# is read from one snapshot. The seed chooses which nodes crash, pause, are partitioned or get a slow disk. What to
# look at in the report:
#   - brokenSums of the four banks: 0, at strong and at eventual;
#   - retries: transfers that conflicted with another and were retried;
#   - the outages of the availability probe, next to the faults. Durability: no acknowledged write is lost.
# Run it with `--on sim --seeds 1..200`: each seed gives different faults.
name: bank
title: Money moves while datacenters fail, and every snapshot adds up
description: Checked transfers, and strong and eventual snapshots on three continents, under random faults.
topology: deploy
duration: 14s
workloads:
  - name: virginia
    kind: bank
    clientRegion: us-east4
    clients: 3
    ratePerSecond: 30
    snapshotConsistency: strong
  - name: virginia-eventual
    kind: bank
    clientRegion: us-east4
    ratePerSecond: 15
    snapshotConsistency: eventual
  - name: frankfurt
    kind: bank
    clientRegion: europe-west3
    ratePerSecond: 10
    snapshotPercent: 80
    snapshotConsistency: eventual
  - name: singapore
    kind: bank
    clientRegion: asia-southeast1
    ratePerSecond: 10
    snapshotPercent: 80
    snapshotConsistency: eventual
probes:
  availability: { every: 100ms }
timeline:
  - random:
      from: 1s
      until: 12s
      count: 5
      kinds: [kill, partition, pause, slow-disk, loss, transfer-leadership]
      for: 1500ms
expectations:
  - { metric: workload, workload: virginia, count: brokenSums, equals: 0 }
  - { metric: workload, workload: virginia-eventual, count: brokenSums, equals: 0 }
  - { metric: workload, workload: frankfurt, count: brokenSums, equals: 0 }
  - { metric: workload, workload: singapore, count: brokenSums, equals: 0 }
  - { metric: workload, workload: virginia, count: transfers, above: 100 }
  - { metric: workload, workload: frankfurt, count: snapshots, above: 50 }
  - { metric: workload, workload: singapore, count: snapshots, above: 50 }
  - { metric: durability.lost, equals: 0 }
  - { metric: durability.datacentersDurableAtAckMin, atLeast: 2 }
