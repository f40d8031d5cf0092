# yaml-language-server: $schema=SCHEMA
#
# An invariant under faults. (Describe what the scenario shows, and where to look in the report.)
#
# Money moves between accounts in checked atomic writes, and readers read all accounts at once. Every snapshot adds up,
# however stale it is and whatever fails. Try `--on sim --seeds 1..50`: each seed gives different faults.
name: NAME
title: Every snapshot of all accounts adds up
topology: deploy
duration: 10s
workloads:
  # A name, for expectations and the report.
  - name: virginia
    kind: bank
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 20
    snapshotConsistency: strong
  - name: frankfurt
    kind: bank
    clientRegion: europe-west3
    ratePerSecond: 10
    snapshotPercent: 80
    snapshotConsistency: eventual
timeline:
  # Drawn from the seed, one datacenter of the primary region at a time.
  - random: { from: 1s, until: 8s, count: 3, kinds: [kill, pause, partition], for: 1s }
expectations:
  # A workload's counter, by name.
  - { metric: workload, workload: virginia, count: brokenSums, equals: 0 }
  - { metric: workload, workload: frankfurt, count: brokenSums, equals: 0 }
  - { metric: workload, workload: virginia, count: transfers, above: 20 }
  - { metric: durability.lost, equals: 0 }
