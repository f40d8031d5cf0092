# yaml-language-server: $schema=./schema.json
#
# Replays a week of traffic from a file at twice its volume, against an objective for replication lag.
#
# last-week.csv is generated, not measured: writes per five minutes on a daily curve with noise, a spike on Tuesday evening and a sale
# on Thursday. The link takes 1 MB/s, or about 242 writes of 4 kB a second, which only those two exceed. The run is sampled.
#       kvorum run last-week --on sim
name: last-week
title: Last week's traffic, doubled
description: >-
  The objective allows lag above one second in Singapore for 1% of the week, which is 100 minutes. How much of that does twice
  last week's traffic use?
clocks: [sim]
topology:
  extends: deploy
  links:
    - { a: us-east4, b: asia-southeast1, bandwidthBytesPerSecond: 1000000 }
workloads:
  - clientRegion: us-east4
    ramp: { file: last-week.csv, per: 5m, multiplier: 2 }
    mix: { write: 100 }
    keys: { prefix: document, count: 500000 }
    valueSizeBytes: 4000
expectations:
  - { metric: timeAboveMs, of: replicationLagMs, region: asia-southeast1, threshold: 1s, atMost: 100m }
