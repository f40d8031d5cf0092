# yaml-language-server: $schema=./schema.json
#
# Small writes on machines with a finite CPU and disk.
#
# The machine below is a small one. For your own, run `kvorum fidelity --calibrate`, and replace it with `machine: machine.yaml`.
# Then find the rate at which writes no longer fit:
#       kvorum sweep write-capacity --seeds 1..1 --find workloads.0.ratePerSecond=2000..40000
name: write-capacity
title: How many writes fit
description: >-
  Clients in Virginia write 100 bytes at a high rate. Which is the bottleneck: a link, a disk or a CPU?
clocks: [sim]
topology:
  extends: deploy
  machine:
    { writeCpuMs: 0.06, readCpuMs: 0.04, cpuBytesPerSecond: 30000000, flushMs: 0.3, diskBytesPerSecond: 200000000 }
scale: 50
duration: 10s
workloads:
  - clientRegion: us-east4
    ratePerSecond: 10000
    mix: { write: 100 }
    keys: { prefix: event, count: 100000 }
expectations:
  - { metric: saturation.count, equals: 0 }
  - { metric: operations.failedPercent, region: us-east4, equals: 0 }
  - { metric: durability.lost, equals: 0 }
