# yaml-language-server: $schema=SCHEMA
#
# Does a page show what its reader has just saved? (Describe what the scenario shows, and where to look in the report.)
#
# Users write a key and immediately read it back. Behind a slow link, an eventual read returns the previous
# value. A session waits for its own writes, or goes to the leader.
name: NAME
title: A session reads its own writes
topology: deploy
duration: 10s
workloads:
  - name: eventual-people
    kind: traveller
    clientRegion: europe-west3
    # The regions that they visit, in a cycle; they keep their session.
    itinerary: [europe-west3]
    ratePerSecond: 10
    consistency: eventual
  - name: session-people
    kind: traveller
    clientRegion: europe-west3
    itinerary: [europe-west3]
    ratePerSecond: 10
    consistency: session
timeline:
  # The replication link to Frankfurt is slow; the users' own connections are not.
  - at: 2s
    fault: { kind: slow-link, a: "relay:europe-west3", b: us-east4, rttMs: 400 }
    for: 8s
expectations:
  - { metric: workload, workload: eventual-people, count: readYourWrites, above: 0 }
  # Lag is half of the slow round trip. Without that, a read misses the write by a millisecond or two.
  - { metric: replicationLagMs, region: europe-west3, percentile: p90, above: 195 }
  - { metric: workload, workload: session-people, count: readYourWrites, equals: 0 }
