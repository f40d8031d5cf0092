# yaml-language-server: $schema=./schema.json
#
# Users in São Paulo, Sydney and Mumbai, and a cluster whose regions are far from all of them.
#
# Most operations are eventual reads, which a nearby replica makes fast; a write always goes to the primary region. Ask where
# the regions should be instead:
#       kvorum sweep southern-users --placement --replicas 2
name: southern-users
title: Users in São Paulo, Sydney and Mumbai
description: >-
  Three groups of users mostly read, and none of them has a replica nearby. What do their operations cost?
clocks: [sim]
topology: deploy
duration: 10s
workloads:
  - &users
    clientRegion: southamerica-east1
    ratePerSecond: 40
    mix: { write: 10, strongRead: 10, eventualRead: 80 }
    keys: { prefix: profile, count: 1000 }
    valueSizeBytes: 1000
  - { <<: *users, clientRegion: australia-southeast1, ratePerSecond: 20 }
  - { <<: *users, clientRegion: asia-south1, ratePerSecond: 30 }
expectations:
  - {
      metric: eventualReadMs,
      region: southamerica-east1,
      percentile: p50,
      timesRttTo: us-east4,
      above: 0.95,
      below: 1.1,
    }
  - {
      metric: eventualReadMs,
      region: asia-south1,
      percentile: p50,
      timesRttTo: asia-southeast1,
      above: 0.95,
      below: 1.1,
    }
  - { metric: durability.lost, equals: 0 }
