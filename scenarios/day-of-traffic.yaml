# yaml-language-server: $schema=./schema.json
#
# A day's traffic curve, whose evening peak is more than the link to Singapore carries.
#
# The link takes 1 MB/s, or about 245 writes of 4 kB a second. Demand is above that from 18:33 to 19:35, so lag builds up, and
# drains in the hour after. The ramps repeat, so further phases can extend the run to a week. It is sampled, and takes under a minute.
#       kvorum run day-of-traffic --on sim
name: day-of-traffic
title: A day of traffic behind a 1 MB/s link
description: >-
  Writes follow a daily curve from 40 to 270 a second, and Singapore reads ten times as often. When does Singapore fall behind, and
  how many of its reads are stale?
clocks: [sim]
topology:
  extends: deploy
  links:
    - { a: us-east4, b: asia-southeast1, bandwidthBytesPerSecond: 1000000 }
phases:
  - { name: day, duration: 18h }
  - { name: evening, duration: 3h }
  - { name: night, duration: 3h }
workloads:
  - clientRegion: us-east4
    ramp:
      - { at: 4h, ratePerSecond: 40 }
      - { at: 10h, ratePerSecond: 150 }
      - { at: 17h, ratePerSecond: 160 }
      - { at: 19h, ratePerSecond: 270 }
      - { at: 23h, ratePerSecond: 100 }
    rampRepeatsEvery: 24h
    mix: { write: 100 }
    keys: &documents { prefix: document, count: 500000 }
    valueSizeBytes: 4000
  - clientRegion: asia-southeast1
    ramp:
      - { at: 4h, ratePerSecond: 400 }
      - { at: 10h, ratePerSecond: 1500 }
      - { at: 17h, ratePerSecond: 1600 }
      - { at: 19h, ratePerSecond: 2700 }
      - { at: 23h, ratePerSecond: 1000 }
    rampRepeatsEvery: 24h
    mix: { eventualRead: 100 }
    keys: *documents
expectations:
  - { metric: staleReads.percent, region: asia-southeast1, phase: day, below: 0.01 }
  - { metric: staleReads.percent, region: asia-southeast1, phase: evening, near: { value: 4.5, within: 1 } }
  - { metric: saturation.count, equals: 1 }
  - { metric: replicationLagMs, region: asia-southeast1, percentile: max, near: { value: 210000, within: 40000 } }
  - { metric: durability.lost, equals: 0 }
