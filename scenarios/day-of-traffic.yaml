# yaml-language-server: $schema=./schema.json
#
# A day's traffic curve, whose evening peak is more than the link to Singapore carries.
#
# The link takes 1 MB/s, or about 245 writes of 4 kB a second. Demand is above that from 18:33 to 19:35, so lag builds up, and
# drains in the hour after. The ramp repeats: set the duration to 7d for a week. This run takes several minutes.
#       kvorum run day-of-traffic --on sim
name: day-of-traffic
title: A day of traffic behind a 1 MB/s link
description: >-
  Writes follow a daily curve from 40 to 270 a second. When does the link to Singapore fall behind, and by how much?
clocks: [sim]
topology:
  extends: deploy
  links:
    - { a: us-east4, b: asia-southeast1, bandwidthBytesPerSecond: 1000000 }
duration: 24h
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
    keys: { prefix: document, count: 500000 }
    valueSizeBytes: 4000
expectations:
  - { metric: saturation.count, equals: 1 }
  - { metric: replicationLagMs, region: asia-southeast1, percentile: max, near: { value: 210000, within: 40000 } }
  - { metric: durability.lost, equals: 0 }
