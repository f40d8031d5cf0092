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
              description: Look at its process, and at the token and authority of the scrape.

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
              summary: a votes and knows no leader.
              description: Writes need a majority of the voters. Bring them back, or fail over.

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
              summary: a leads without the region lease.
              description: It acknowledges nothing until it reaches a majority of the regions.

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
              summary: a has another state than the others.
              description: It serves nothing. Keep a copy of its folder for a bug report, then wipe it.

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
              description: Make room. It writes again by itself.

  - interval: 1m
    input_series:
      - { series: 'kvorum_leader_silence_seconds{job="kvorum",instance="a"}', values: "40 NaN 160" }
      - { series: 'kvorum_leader_silence_seconds{job="kvorum",instance="b"}', values: "NaN 0.2 0.2" }
    alert_rule_test:
      - { alertname: KvorumCutOff, eval_time: 1m, exp_alerts: [] }
      - alertname: KvorumCutOff
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a hears nothing of the leader.
              description: Its eventual reads grow old. Look for peer_unreached in its log.

  - interval: 1m
    input_series:
      - { series: 'kvorum_applied_index{job="kvorum",instance="a"}', values: "0+50x30" }
      - { series: 'kvorum_applied_index{job="kvorum",instance="b"}', values: "90+100x30" }
      - { series: 'kvorum_commit_index{job="kvorum",instance="a"}', values: "0+50x30" }
      - { series: 'kvorum_commit_index{job="kvorum",instance="b"}', values: "100+100x30" }
    alert_rule_test:
      - { alertname: KvorumReplicaBehind, eval_time: 5m, exp_alerts: [] }
      - alertname: KvorumReplicaBehind
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, job: kvorum, instance: a }
            exp_annotations:
              summary: a is more than a minute behind.
              description: A forced failover to it would lose these writes. Look at its link and its disk.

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
              summary: kvorum keeps changing its leader.
              description: Look for slow disks, starved processes and losses between the voters.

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
              description: Acknowledged writes may be lost. Look at the quarantined branch, and at the tokens.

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
              description: The label outcome of kvorum_operations_total says why.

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
              description: If kvorum_quorum_seconds is high too, look at the disks of the voters.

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
              summary: a has a certificate that lasts less than 14 days.
              description: Replace its files. It needs no restart.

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
              summary: a has a certificate that lasts less than a day.
              description: Replace its files, or clients and peers will refuse it.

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
              summary: a refuses more than a call a second.
              description: A token may have expired. access_refused in its log has the reason.
