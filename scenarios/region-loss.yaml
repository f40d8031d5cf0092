# yaml-language-server: $schema=./schema.json
#
# The primary region is lost, with unreplicated writes.
#
# First its links are cut, and Virginia serves its own clients for another 0.3 s; then it loses power. Replication to
# other regions is asynchronous, so what Virginia acknowledged during the partition exists nowhere else. An operator
# forces a failover: Frankfurt starts a new epoch once the old region's lease has expired, and a certificate lists the
# commits that are missing from it. Later the old region returns, learns of the new epoch, and quarantines its branch.
# Look at:
#   - failovers: the number of commits on the certificate, and the time that they span, which is the measured RPO;
#   - writes: some acknowledged ones are lost, and all of those are on the certificate (lostUncertified 0);
#   - exposure over time: the writes in flight across the ocean, which a failure at that moment would lose;
#   - outages: how much of the time was the lease, and how much the election after it;
#   - the phase `returned`: strong reads are local in Frankfurt, and cost a WAN round trip in Virginia.
name: region-loss
title: The primary region is lost under load; Frankfurt takes over and reports the lost writes
description: >-
  All of us-east4 is cut off and then dies. A forced failover makes europe-west3 the primary region. Which acknowledged writes are
  lost, does the certificate name exactly those, and what becomes of the old region's branch when it comes back?
topology: deploy
regionLease: 2s
phases:
  - { name: before, duration: 4s }
  - { name: lost, duration: 8s }
  - { name: returning, duration: 3s }
  - { name: returned, duration: 4s }
probes:
  availability: { clientRegion: europe-west3, every: 100ms }
workloads:
  - name: shoppers
    clientRegion: us-east4
    clients: 2
    ratePerSecond: 40
    mix: { write: 100 }
    keys: &carts { prefix: cart, count: 200 }
  - name: europeans
    clientRegion: europe-west3
    clients: 2
    ratePerSecond: 20
    mix: { write: 30, strongRead: 20, eventualRead: 50 }
    keys: *carts
timeline:
  - at: 4s
    fault: { kind: partition, a: us-east4 }
    for: 8s
    name: cables-cut
  - at: 4300ms
    fault: { kind: kill, target: us-east4 }
    for: 8s
    name: power-gone
  - at: 5s
    fault: { kind: failover, to: europe-west3, force: true }
    name: decision
expectations:
  - { metric: failover.count, equals: 1 }
  - { metric: durability.lost, above: 0 }
  - { metric: durability.lostUncertified, equals: 0 }
  - { metric: certificate.commits, above: 0, below: 50 }
  - { metric: certificate.spanMs, below: 60000 }
  - { metric: certificate.oldestAgeMs, above: 0, below: 60000 }
  - { metric: rpoExposure.entries, region: europe-west3, above: 0 }
  - { metric: outages.count, fault: cables-cut, equals: 1 }
  - { metric: outages.rtoMs, below: 6000 }
  - { metric: strongReadMs, region: europe-west3, phase: before, percentile: p50, near: { value: 89, within: 30 } }
  - { metric: strongReadMs, region: europe-west3, phase: returned, percentile: p50, below: 20 }
  - { metric: writeMs, region: us-east4, phase: returned, percentile: p50, near: { value: 90, within: 30 } }
