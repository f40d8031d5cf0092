# yaml-language-server: $schema=SCHEMA
#
# The leader's process crashes while clients write. (Describe what the scenario shows, and where to look in the report.)
#
# The two voters that are left elect a new leader; nothing that was acknowledged is lost, because it is on two disks.
name: NAME
title: The leader crashes, and another voter is elected
topology: deploy
duration: 12s
workloads:
  - clientRegion: us-east4
    ratePerSecond: 20
    mix: { write: 50, strongRead: 50 }
    keys: { count: 20 }
probes:
  # Writes without retries: measures how long writes were unavailable, split into detection and election.
  availability: { every: 50ms }
timeline:
  # A place is a region, a datacenter, or a role at that moment: leader, follower, relay:REGION, random, …
  # With `for` the fault is healed afterwards: here the process is restarted.
  - { at: 3s, fault: { kind: kill, target: leader }, for: 4s }
expectations:
  - { metric: outages.count, atLeast: 1 }
  - { metric: outages.rtoMs, below: 10000 }
  - { metric: durability.lost, equals: 0 }
  - { metric: durability.datacentersDurableAtAckMin, atLeast: 2 }
