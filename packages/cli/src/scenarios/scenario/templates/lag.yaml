# yaml-language-server: $schema=SCHEMA
#
# How far behind is a region that reads? (Describe what the scenario shows, and where to look in the report.)
#
# With the line above an editor completes fields and explains them. `kvorum scenario check` reports errors with their line;
# `kvorum run FILE --on sim` runs this on virtual time in a second, `kvorum run FILE` on processes.
name: NAME
title: Reads in Frankfurt, writes in Virginia
# A preset, a topology file relative to this one, or an inline topology.
topology: deploy
# The seed determines all random choices: keys, arrivals, links, random faults.
seed: 1
# Unmeasured load, then the measured time.
warmup: 2s
duration: 10s
probes:
  # Writes fresh keys and reads them in every client region until they appear: timeToVisibleMs.
  timeToVisible: { ratePerSecond: 2 }
workloads:
  # Open loop: operations start on schedule, whether or not the last one was answered.
  - clientRegion: us-east4
    ratePerSecond: 20
    mix: { write: 60, strongRead: 40 }
    # Workloads with the same prefix share their keys; &name and *name repeat a part of a YAML file.
    keys: &shared { prefix: cart, count: 50, distribution: zipf }
  - clientRegion: europe-west3
    ratePerSecond: 20
    mix: { eventualRead: 80, strongRead: 20 }
    keys: *shared
expectations:
  # Bounds: below, above, atMost, atLeast, equals, near. They decide the exit code.
  - { metric: eventualReadMs, region: europe-west3, percentile: p50, below: 10 }
  # Multiples of the configured round trip to another region.
  - { metric: strongReadMs, region: europe-west3, percentile: p50, timesRttTo: us-east4, above: 1, below: 1.3 }
  - { metric: replicationLagMs, region: europe-west3, percentile: p50, timesRttTo: us-east4, below: 1 }
  - { metric: durability.lost, equals: 0 }
