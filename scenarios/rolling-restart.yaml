# yaml-language-server: $schema=./schema.json
#
# A rolling restart: every datacenter in turn, and no operation fails.
#
# Each datacenter is shut down gracefully and restarted once the previous one has caught up, so that two voters are
# never down at once. What to look at in the report:
#   - the outages: a leader transfers leadership before it stops, and its successor must acquire the region lease.
#     Writes pause for 0.1 s, whereas a crash would cost an election timeout of one to three seconds. The other
#     restarts cost nothing, although on one busy machine a process start can delay a write by 0.1 s;
#   - failed operations: none. Operations during the transfer wait for the next leader, which shows as latency;
#   - durability: every acknowledged write is kept; eventual reads near a restarting datacenter go to its sibling.
name: rolling-restart
title: Every datacenter is restarted in turn under load
description: >-
  Seven sequential restarts, each after the previous datacenter has caught up, with a probe that writes every 50 ms.
topology: deploy
duration: 26s
workloads:
  - name: virginia
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 12
    mix: &mix { write: 40, strongRead: 20, eventualRead: 40 }
    keys: &orders { prefix: order, count: 100, distribution: zipf }
  - { name: frankfurt, clientRegion: europe-west3, clients: 2, ratePerSecond: 12, mix: *mix, keys: *orders }
  - { name: singapore, clientRegion: asia-southeast1, ratePerSecond: 6, mix: *mix, keys: *orders }
probes:
  availability: { every: 50ms }
timeline:
  - { at: 2s, fault: { kind: restart, target: us-east4-a } }
  - { when: caught-up, after: 500ms, fault: { kind: restart, target: us-east4-b } }
  - { when: caught-up, after: 500ms, fault: { kind: restart, target: us-east4-c } }
  - { when: caught-up, after: 500ms, fault: { kind: restart, target: europe-west3-a } }
  - { when: caught-up, after: 500ms, fault: { kind: restart, target: europe-west3-b } }
  - { when: caught-up, after: 500ms, fault: { kind: restart, target: asia-southeast1-a } }
  - { when: caught-up, after: 500ms, fault: { kind: restart, target: asia-southeast1-b } }
expectations:
  - { metric: durability.lost, equals: 0 }
  - { metric: durability.datacentersDurableAtAckMin, atLeast: 2 }
  - { metric: writeMs, region: us-east4, percentile: p99, below: 5000 }
  - { metric: operations.failed, region: us-east4, equals: 0 }
  - { metric: operations.failed, region: europe-west3, equals: 0 }
  - { metric: operations.failed, region: asia-southeast1, equals: 0 }
  - { metric: eventualReadMs, region: europe-west3, percentile: p50, timesRttTo: us-east4, below: 0.5 }
