# promtool test rules alerts.test.yaml
# Each alert is inactive at first and then fires for a. It does not fire for b, which is healthy.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="kvorum",instance="a"}', values: "0x30" }
      - { series: 'up{job="kvorum",instance="b"}', values: "1 0 1x28" }
    alert_rule_test:
      - { alertname: KvorumNodeDown, eval_time: 1m, exp_alerts: [] }
      - alertname: KvorumNodeDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a cannot be scraped.
              description: Check its process, and the token and CA in the scrape configuration.

  - interval: 1m
    input_series:
      - { series: 'kvorum_has_leader{job="kvorum",instance="a"}', values: "0x30" }
      - { series: 'kvorum_has_leader{job="kvorum",instance="b"}', values: "0x30" }
      - { series: 'kvorum_is_voter{job="kvorum",instance="a"}', values: "1x30" }
      - { series: 'kvorum_is_voter{job="kvorum",instance="b"}', values: "0x30" }
    alert_rule_test:
      - { alertname: KvorumNoLeader, eval_time: 0m, exp_alerts: [] }
      - alertname: KvorumNoLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, job: kvorum, instance: a }
            exp_annotations:
              summary: a is a voter and has no leader.
              description: Writes need a majority of the voters. Restart them, or fail over.

  - interval: 1m
    input_series:
      - { series: 'kvorum_is_fenced{job="kvorum",instance="a"}', values: "1x30" }
      - { series: 'kvorum_is_fenced{job="kvorum",instance="b"}', values: "1 0x29" }
    alert_rule_test:
      - { alertname: KvorumRegionFenced, eval_time: 0m, exp_alerts: [] }
      - alertname: KvorumRegionFenced
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, job: kvorum, instance: a }
            exp_annotations:
              summary: a is the leader but does not hold the region lease.
              description: It rejects writes and strong reads until it reaches a majority of regions.

  - interval: 1m
    input_series:
      - { series: 'kvorum_is_diverged{job="kvorum",instance="a"}', values: "0 1" }
      - { series: 'kvorum_is_diverged{job="kvorum",instance="b"}', values: "0 0" }
    alert_rule_test:
      - { alertname: KvorumDiverged, eval_time: 0m, exp_alerts: [] }
      - alertname: KvorumDiverged
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: critical, job: kvorum, instance: a }
            exp_annotations:
              summary: a has diverged from the other replicas.
              description: It has stopped serving. Keep its data directory, which may hold the only copy of some writes, and run kvorum doctor.

  - interval: 1m
    input_series:
      - { series: 'kvorum_other_histories{job="kvorum",instance="a"}', values: "0 1 1" }
    alert_rule_test:
      - { alertname: KvorumOtherHistory, eval_time: 1m, exp_alerts: [] }
      - alertname: KvorumOtherHistory
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a hears from nodes of another history.
              description: A restored or newly created cluster uses this cluster's addresses. kvorum status describes both.

  - interval: 1m
    input_series:
      - { series: 'kvorum_is_disk_full{job="kvorum",instance="a"}', values: "0 1 0" }
      - { series: 'kvorum_is_disk_full{job="kvorum",instance="b"}', values: "0 0 0" }
    alert_rule_test:
      - { alertname: KvorumDiskFull, eval_time: 0m, exp_alerts: [] }
      - alertname: KvorumDiskFull
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, job: kvorum, instance: a }
            exp_annotations:
              summary: a has a full disk.
              description: Free disk space. Writes resume automatically.

  - interval: 1m
    input_series:
      - { series: 'kvorum_leader_silence_seconds{job="kvorum",instance="a"}', values: "40 +Inf +Inf" }
      - { series: 'kvorum_leader_silence_seconds{job="kvorum",instance="b"}', values: "+Inf 0.2 0.2" }
    alert_rule_test:
      - { alertname: KvorumCutOff, eval_time: 1m, exp_alerts: [] }
      - alertname: KvorumCutOff
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a has lost contact with the leader.
              description: Its eventual reads are increasingly stale. Look for peer_unreached in its log.

  - interval: 1m
    input_series:
      - { series: 'kvorum_applied_index{job="kvorum",instance="a"}', values: "0+50x30" }
      - { series: 'kvorum_applied_index{job="kvorum",instance="b"}', values: "90+100x30" }
      - { series: 'kvorum_commit_index{job="kvorum",instance="a"}', values: "0+50x30" }
      - { series: 'kvorum_commit_index{job="kvorum",instance="b"}', values: "100+100x30" }
      # Ten minutes late on purpose.
      - { series: 'kvorum_applied_index{job="kvorum",instance="c"}', values: "0x9 90+100x20" }
      - { series: 'kvorum_held_entries{job="kvorum",instance="c"}', values: "90+100x9 1000x20" }
      # Paused by a lag fault.
      - { series: 'kvorum_applied_index{job="kvorum",instance="d"}', values: "0x30" }
      - { series: 'kvorum_held_entries{job="kvorum",instance="d"}', values: "90+100x30" }
    alert_rule_test:
      - { alertname: KvorumReplicaBehind, eval_time: 5m, exp_alerts: [] }
      - alertname: KvorumReplicaBehind
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a is more than a minute behind.
              description: A forced failover to it would lose these writes. Check its link and its disk.

  - interval: 1m
    input_series:
      - { series: 'kvorum_term{job="kvorum",instance="a"}', values: "1+1x30" }
      - { series: 'kvorum_term{job="kvorum",instance="b"}', values: "1x30" }
    alert_rule_test:
      - { alertname: KvorumFrequentElections, eval_time: 4m, exp_alerts: [] }
      - alertname: KvorumFrequentElections
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum }
            exp_annotations:
              summary: kvorum has frequent leader elections.
              description: Look for slow disks, CPU starvation and packet loss between the voters.

  - interval: 1m
    input_series:
      - { series: 'kvorum_epoch{job="kvorum",instance="a"}', values: "0x19 1x10" }
      - { series: 'kvorum_epoch{job="kvorum",instance="b"}', values: "0x30" }
    alert_rule_test:
      - { alertname: KvorumForcedFailover, eval_time: 19m, exp_alerts: [] }
      - alertname: KvorumForcedFailover
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum }
            exp_annotations:
              summary: kvorum has begun a new epoch.
              description: Acknowledged writes may be lost. Check the quarantined branch and the tokens.

  - interval: 1m
    input_series:
      - { series: 'kvorum_operations_total{job="kvorum",instance="a",outcome="ok"}', values: "0+90x30" }
      - { series: 'kvorum_operations_total{job="kvorum",instance="b",outcome="ok"}', values: "0+90x30" }
      - { series: 'kvorum_operations_total{job="kvorum",instance="a",outcome="no_leader"}', values: "0+10x30" }
      - { series: 'kvorum_operations_total{job="kvorum",instance="b",outcome="no_leader"}', values: "0+1x30" }
      - { series: 'kvorum_operations_total{job="kvorum",instance="a",outcome="check_failed"}', values: "0x30" }
      - { series: 'kvorum_operations_total{job="kvorum",instance="b",outcome="check_failed"}', values: "0+90x30" }
    alert_rule_test:
      - { alertname: KvorumOperationsFailing, eval_time: 5m, exp_alerts: [] }
      - alertname: KvorumOperationsFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: critical, job: kvorum, instance: a }
            exp_annotations:
              summary: a fails more than 5 % of its operations.
              description: The outcome label of kvorum_operations_total shows the cause.

  - interval: 1m
    input_series:
      - {
          series: 'kvorum_operation_duration_seconds_bucket{job="kvorum",instance="a",operation="commit",le="1"}',
          values: "0+90x30",
        }
      - {
          series: 'kvorum_operation_duration_seconds_bucket{job="kvorum",instance="b",operation="commit",le="1"}',
          values: "0+100x30",
        }
      - {
          series: 'kvorum_operation_duration_seconds_bucket{job="kvorum",instance="a",operation="commit",le="2.5"}',
          values: "0+100x30",
        }
      - {
          series: 'kvorum_operation_duration_seconds_bucket{job="kvorum",instance="b",operation="commit",le="2.5"}',
          values: "0+100x30",
        }
      - {
          series: 'kvorum_operation_duration_seconds_bucket{job="kvorum",instance="a",operation="commit",le="+Inf"}',
          values: "0+100x30",
        }
      - {
          series: 'kvorum_operation_duration_seconds_bucket{job="kvorum",instance="b",operation="commit",le="+Inf"}',
          values: "0+100x30",
        }
    alert_rule_test:
      - { alertname: KvorumCommitsSlow, eval_time: 10m, exp_alerts: [] }
      - alertname: KvorumCommitsSlow
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a takes more than a second for 1 % of its commits.
              description: If kvorum_quorum_seconds is high too, check the disks of the voters.

  - interval: 1m
    input_series:
      - { series: 'kvorum_certificate_expiration_timestamp_seconds{job="kvorum",instance="a"}', values: "1209690x30" }
      - { series: 'kvorum_certificate_expiration_timestamp_seconds{job="kvorum",instance="b"}', values: "9000000x30" }
    alert_rule_test:
      - { alertname: KvorumCertificateExpiresSoon, eval_time: 1m, exp_alerts: [] }
      - alertname: KvorumCertificateExpiresSoon
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a has a certificate that expires within 14 days.
              description: Replace the certificate files. No restart is needed.

  - interval: 1m
    input_series:
      - { series: 'kvorum_certificate_expiration_timestamp_seconds{job="kvorum",instance="a"}', values: "86490x30" }
      - { series: 'kvorum_certificate_expiration_timestamp_seconds{job="kvorum",instance="b"}', values: "200000x30" }
    alert_rule_test:
      - { alertname: KvorumCertificateExpires, eval_time: 1m, exp_alerts: [] }
      - alertname: KvorumCertificateExpires
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, job: kvorum, instance: a }
            exp_annotations:
              summary: a has a certificate that expires within a day.
              description: Replace the certificate files, or clients and peers will reject the node.

  - interval: 1m
    input_series:
      - { series: 'kvorum_access_refused_total{job="kvorum",instance="a",code="unauthenticated"}', values: "0+600x30" }
      - { series: 'kvorum_access_refused_total{job="kvorum",instance="b",code="unauthenticated"}', values: "0+6x30" }
    alert_rule_test:
      - { alertname: KvorumCallersRefused, eval_time: 10m, exp_alerts: [] }
      - alertname: KvorumCallersRefused
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a rejects more than one call per second.
              description: A token may have expired. access_refused in its log has the reason.

  - interval: 1m
    input_series:
      - { series: 'kvorum_checkpoint_failures_total{job="kvorum",instance="a"}', values: "0 0 60" }
      - { series: 'kvorum_state_repairs{job="kvorum",instance="a"}', values: "0 1" }
      - { series: 'kvorum_state_size_bytes{job="kvorum",instance="a"}', values: "4e9x40" }
      - { series: 'kvorum_state_in_use_bytes{job="kvorum",instance="a"}', values: "1e9x40" }
    alert_rule_test:
      - { alertname: KvorumCheckpointsFail, eval_time: 1m, exp_alerts: [] }
      - alertname: KvorumCheckpointsFail
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, job: kvorum, instance: a }
            exp_annotations:
              summary: a has no space for a checkpoint.
              description: Its log is not compacted, and will fill the disk. Delete data or enlarge the disk.
      - { alertname: KvorumStateRepaired, eval_time: 0m, exp_alerts: [] }
      - alertname: KvorumStateRepaired
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a repaired a corrupt state.
              description: Check its disk and memory. A restart clears this alert.
      - { alertname: KvorumStateMostlyFree, eval_time: 20m, exp_alerts: [] }
      - alertname: KvorumStateMostlyFree
        eval_time: 35m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a has not returned the free space of its state file.
              description: A backup or a snapshot is still reading it, or the disk has no space for the rewrite.

  - interval: 1m
    input_series:
      - { series: 'kvorum_archive_age_seconds{job="kvorum",instance="a"}', values: "16+60x30" }
      - { series: 'kvorum_archive_age_seconds{job="kvorum",instance="b"}', values: "0x30" }
    alert_rule_test:
      - { alertname: KvorumArchiveBehind, eval_time: 10m, exp_alerts: [] }
      - alertname: KvorumArchiveBehind
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: critical, job: kvorum }
            exp_annotations:
              summary: The archive's newest restorable point is more than a minute old.
              description: Check that kvorum archive run is running, and read its output.
