# yaml-language-server: $schema=./schema.json
#
# A travelling user: Virginia, Frankfurt, Singapore, with one session throughout.
#
# Three groups of users travel around the world, write and read, and read again on arrival. Their last write may not
# have reached the new region yet. Eventual reads miss it, or go backwards. A session, carried as a bookmark of a few
# bytes, makes the read wait for the entry. Strong reads need no session and always go to the leader. What to look at
# in the report:
#   - readYourWrites and monotonicReads of the three groups: only the eventual group has violations;
#   - session reads in Singapore: 1 ms, except in the phase slow, when they wait for entries that take 300 ms;
#   - strong reads in Singapore: always a round trip. A session gives nearly the same guarantees at almost no cost.
name: travelling-user
title: Users travel between three regions, and eventual reads miss their writes
description: >-
  Three groups of users move between regions with eventual, session and strong reads, and read their own writes on
  arrival.
# On processes, opening a client takes longer than replicating an entry, so the race needs virtual time.
clocks: [sim]
topology: deploy
phases:
  - { name: calm, duration: 7s }
  - { name: slow, duration: 5s }
workloads:
  - name: eventual-people
    kind: traveller
    consistency: eventual
    clientRegion: us-east4
    itinerary: &journey [europe-west3, asia-southeast1]
    stay: 700ms
    clients: 4
    ratePerSecond: 14
  - name: session-people
    kind: traveller
    consistency: session
    clientRegion: us-east4
    itinerary: *journey
    stay: 700ms
    clients: 4
    ratePerSecond: 14
  - name: strong-people
    kind: traveller
    consistency: strong
    clientRegion: us-east4
    itinerary: *journey
    stay: 700ms
    clients: 2
    ratePerSecond: 4
timeline:
  - at: 7s
    fault: { kind: slow-link, a: "relay:asia-southeast1", b: us-east4, rttMs: 600 }
    for: 5s
expectations:
  - { metric: workload, workload: eventual-people, count: readYourWrites, above: 5 }
  - { metric: workload, workload: session-people, count: readYourWrites, equals: 0 }
  - { metric: workload, workload: session-people, count: monotonicReads, equals: 0 }
  - { metric: workload, workload: strong-people, count: readYourWrites, equals: 0 }
  - { metric: workload, workload: session-people, count: moves, above: 40 }
  - { metric: sessionReadMs, phase: calm, region: asia-southeast1, percentile: p50, below: 10 }
  - { metric: sessionReadMs, phase: slow, region: asia-southeast1, percentile: p90, above: 50, below: 400 }
  - { metric: strongReadMs, region: asia-southeast1, percentile: p50, timesRttTo: us-east4, atLeast: 1, below: 1.3 }
