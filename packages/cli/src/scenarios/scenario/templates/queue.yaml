# yaml-language-server: $schema=SCHEMA
#
# Messages through a crash. (Describe what the scenario shows, and where to look in the report.)
#
# A message whose enqueue was acknowledged is delivered, at least once: unacknowledged messages are redelivered.
name: NAME
title: Every message is delivered while the leader changes
topology: deploy
duration: 12s
workloads:
  - name: orders
    kind: queue
    clientRegion: us-east4
    # Where the listeners are; default: the producers' region.
    listenerRegion: us-east4
    ratePerSecond: 10
    listeners: 2
    # How long a listener takes for a message.
    handling: 20ms
timeline:
  - { at: 4s, fault: { kind: kill, target: leader }, for: 3s, name: crash }
  # Injected on a condition, after a delay.
  - { when: { event: fault-ended, fault: crash }, after: 1s, fault: { kind: transfer-leadership } }
expectations:
  - { metric: workload, workload: orders, count: undelivered, equals: 0 }
  - { metric: workload, workload: orders, count: delivered, above: 50 }
  - { metric: durability.lost, equals: 0 }
