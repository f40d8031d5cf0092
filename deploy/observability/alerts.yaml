# Prometheus alert rules. They assume one job per cluster, with "kvorum" in its name.
groups:
  - name: kvorum
    rules:
      - alert: KvorumNodeDown
        expr: up{job=~".*kvorum.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped."
          description: Look at its process, and at the token and authority of the scrape.

      - alert: KvorumNoLeader
        expr: kvorum_has_leader == 0 and kvorum_is_voter == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} votes and knows no leader."
          description: Writes need a majority of the voters. Bring them back, or fail over.

      - alert: KvorumRegionFenced
        expr: kvorum_is_fenced == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} leads without the region lease."
          description: It acknowledges nothing until it reaches a majority of the regions.

      - alert: KvorumDiverged
        expr: kvorum_is_diverged == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has another state than the others."
          description: It serves nothing. Keep a copy of its folder for a bug report, then wipe it.

      - alert: KvorumDiskFull
        expr: max_over_time(kvorum_is_disk_full[2m]) == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has a full disk."
          description: Make room. It writes again by itself.

      - alert: KvorumCutOff
        expr: |
          kvorum_leader_silence_seconds > 30
          or kvorum_leader_silence_seconds != kvorum_leader_silence_seconds # NaN
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} hears nothing of the leader."
          description: Its eventual reads grow old. Look for peer_unreached in its log.

      - alert: KvorumReplicaBehind
        expr: kvorum_applied_index < on (job) group_left max by (job) (kvorum_commit_index offset 1m)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is more than a minute behind."
          description: A forced failover to it would lose these writes. Look at its link and its disk.

      - alert: KvorumFrequentElections
        expr: max by (job) (changes(kvorum_term[15m])) > 4
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} keeps changing its leader."
          description: Look for slow disks, starved processes and losses between the voters.

      - alert: KvorumForcedFailover
        expr: max by (job) (kvorum_epoch) > max by (job) (max_over_time(kvorum_epoch[1h] offset 15m))
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} has begun a new epoch."
          description: Acknowledged writes may be lost. Look at the quarantined branch, and at the tokens.

      - alert: KvorumOperationsFailing
        expr: |
          sum by (job, instance) (rate(kvorum_operations_total{outcome!~"ok|check_failed|invalid_argument|unauthenticated|permission_denied"}[5m]))
          / sum by (job, instance) (rate(kvorum_operations_total[5m])) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} fails more than 5 % of its operations."
          description: The label outcome of kvorum_operations_total says why.

      - alert: KvorumCommitsSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(kvorum_operation_duration_seconds_bucket{operation="commit"}[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} takes more than a second for 1 % of its commits."
          description: If kvorum_quorum_seconds is high too, look at the disks of the voters.

      - alert: KvorumCertificateExpiresSoon
        expr: kvorum_certificate_expiration_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a certificate that lasts less than 14 days."
          description: Replace its files. It needs no restart.

      - alert: KvorumCertificateExpires
        expr: kvorum_certificate_expiration_timestamp_seconds - time() < 86400
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has a certificate that lasts less than a day."
          description: Replace its files, or clients and peers will refuse it.

      - alert: KvorumCallersRefused
        expr: sum by (job, instance) (rate(kvorum_access_refused_total[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refuses more than a call a second."
          description: A token may have expired. access_refused in its log has the reason.
