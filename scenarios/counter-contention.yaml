# yaml-language-server: $schema=./schema.json
#
# Counter contention: increment on the server.
#
# Clients in Frankfurt count the same page in two ways. `sum` takes one round trip, regardless of contention. A checked
# read-modify-write takes two, and repeats both after a conflict; with one counter and 89 ms to the leader, it nearly
# always conflicts. Both counts are correct, since a failed check adds nothing. What to look at in the report:
#   - write (a sum): 1 round trip, and no retries;
#   - transaction (read-modify-write): 2 round trips at best, many at p99, and several attempts per increment;
#   - drift: 0 for both. Contention does not affect correctness.
name: counter-contention
title: A hot counter, incremented by sum and by read-modify-write
description: Clients in Frankfurt increment the same counter, with a sum mutation and with a checked read-modify-write.
topology: deploy
duration: 14s
workloads:
  - name: sum
    kind: counter
    method: sum
    clientRegion: europe-west3
    clients: 4
    ratePerSecond: 20
  - name: read-modify-write
    kind: counter
    method: read-modify-write
    clientRegion: europe-west3
    clients: 4
    ratePerSecond: 5
expectations:
  - { metric: workload, workload: sum, count: drift, equals: 0 }
  - { metric: workload, workload: read-modify-write, count: drift, equals: 0 }
  - { metric: workload, workload: sum, count: retries, equals: 0 }
  - { metric: workload, workload: read-modify-write, count: retries, above: 20 }
  - { metric: writeMs, region: europe-west3, percentile: p50, timesRttTo: us-east4, atLeast: 1, below: 1.5 }
  - { metric: transactionMs, region: europe-west3, percentile: min, timesRttTo: us-east4, atLeast: 2, below: 3 }
  - { metric: transactionMs, region: europe-west3, percentile: p90, timesRttTo: us-east4, above: 4 }
  - { metric: operations.failed, region: europe-west3, equals: 0 }
