# yaml-language-server: $schema=./schema.json
#
# Read your writes: a session guarantees it, an eventual read does not.
#
# Users in Frankfurt write and immediately read back. Normally many see their write even without a guarantee: the
# acknowledgement and the entry cross the same ocean and arrive within milliseconds of each other, and only a read in
# between is stale. Then the link of Frankfurt's relay becomes slow, while the users' own connections do not. A write
# is still acknowledged after 90 ms, but its entry is in flight and the read returns the old value. A session tracks
# its writes: its read waits for the entry, or goes to the leader. What to look at in the report:
#   - the counts of the two workloads: readYourWrites above 0 at eventual, 0 with a session;
#   - stale reads: some in the phase calm, most in the phase slow;
#   - the cost of a session: its reads wait for the entry in the phase slow, and take 1 ms before;
#   - the space-time diagram of a stale read that violated read-your-writes.
name: read-your-writes
title: An eventual read can miss your own write, and a session cannot
description: >-
  Two groups of users in Frankfurt write and immediately read back, one with eventual reads and one with a session,
  while the replication link to their region becomes slow.
topology: deploy
phases:
  - { name: calm, duration: 6s }
  - { name: slow, duration: 8s }
workloads:
  - name: eventual-people
    kind: traveller
    clientRegion: europe-west3
    itinerary: [europe-west3]
    clients: 4
    ratePerSecond: 12
    consistency: eventual
  - name: session-people
    kind: traveller
    clientRegion: europe-west3
    itinerary: [europe-west3]
    clients: 4
    ratePerSecond: 12
    consistency: session
timeline:
  - at: 6s
    fault: { kind: slow-link, a: "relay:europe-west3", b: us-east4, rttMs: 400 }
    for: 8s
expectations:
  - { metric: workload, workload: eventual-people, count: readYourWrites, above: 10 }
  - { metric: workload, workload: session-people, count: readYourWrites, equals: 0 }
  - { metric: workload, workload: session-people, count: monotonicReads, equals: 0 }
  - { metric: staleReads.readYourWrites, region: europe-west3, above: 10 }
  - { metric: staleReads.percent, phase: slow, region: europe-west3, above: 55 }
  - { metric: sessionReadMs, phase: calm, region: europe-west3, percentile: p50, timesRttTo: us-east4, below: 0.5 }
  - { metric: sessionReadMs, phase: slow, region: europe-west3, percentile: p90, above: 50, below: 400 }
  - { metric: eventualReadMs, phase: slow, region: europe-west3, percentile: p50, timesRttTo: us-east4, below: 0.5 }
  - { metric: operations.failed, region: europe-west3, equals: 0 }
