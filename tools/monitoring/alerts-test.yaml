# Run with: promtool test rules alerts-test.yaml
# Each series has a value for each minute. Short trouble raises no alert; lasting trouble from minute 20 on does.
rule_files: [alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: quorate_member_has_leader{member="member-1"}
        values: 1 0 1x17 0x30
    alert_rule_test:
      - {alertname: QuorateNoLeader, eval_time: 1m}
      - alertname: QuorateNoLeader
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: critical, member: member-1}
            exp_annotations:
              summary: member-1 has no leader, so its instance gets no locks.
  - interval: 1m
    input_series:
      - series: quorate_member_alert{member="member-1", kind="halted"}
        values: 0x19 1x30
    alert_rule_test:
      - {alertname: QuorateMemberHalted, eval_time: 1m}
      - alertname: QuorateMemberHalted
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: critical, member: member-1, kind: halted}
            exp_annotations:
              summary: member-1 has halted. Its log says why.
  - interval: 1m
    input_series:
      - series: quorate_member_failures_tolerated{member="member-1"}
        values: 0x5 1x13 0x30
    alert_rule_test:
      - {alertname: QuorateNoFailureTolerated, eval_time: 5m}
      - alertname: QuorateNoFailureTolerated
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, member: member-1}
            exp_annotations:
              summary: member-1 reports that one more failure stops the quorum.
  - interval: 1m
    input_series:
      - series: quorate_member_alert{member="member-1", kind="certificate"}
        values: 1x5 0x13 1x30
    alert_rule_test:
      - {alertname: QuorateMemberAlert, eval_time: 5m}
      - alertname: QuorateMemberAlert
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, member: member-1, kind: certificate}
            exp_annotations:
              summary: member-1 has the alert certificate. Its health endpoint says what to do.
  - interval: 1m
    input_series:
      - series: quorate_member_behind{member="member-1"}
        values: 50000 3x18 20000x30
    alert_rule_test:
      - {alertname: QuorateMemberBehind, eval_time: 0m}
      - alertname: QuorateMemberBehind
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, member: member-1}
            exp_annotations:
              summary: member-1 lags. Look at its disk, its processor and its network.
  - interval: 1m
    input_series:
      - series: quorate_member_backup_age_seconds{member="member-1"}
        values: 3600x19 100000x30
    alert_rule_test:
      - {alertname: QuorateBackupOld, eval_time: 5m}
      - alertname: QuorateBackupOld
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, member: member-1}
            exp_annotations:
              summary: The newest backup of member-1 is more than a day old.
  - interval: 1m
    input_series:
      - series: quorate_session_connected{instance="shop-0"}
        values: 1 0 1x17 0x30
    alert_rule_test:
      - {alertname: QuorateClientDisconnected, eval_time: 1m}
      - alertname: QuorateClientDisconnected
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: critical, instance: shop-0}
            exp_annotations:
              summary: An instance has no connection to its backend.
