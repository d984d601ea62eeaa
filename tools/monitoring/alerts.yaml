# Prometheus rules for Quorate. For the Prometheus Operator, this is the spec of a PrometheusRule.
# A pod that does not start has no metrics, so also keep your alert for pods that are not ready.
groups:
  - name: quorate
    rules:
      - alert: QuorateNoLeader
        expr: quorate_member_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.member }} has no leader, so its instance gets no locks."
      - alert: QuorateMemberHalted
        expr: quorate_member_alert{kind="halted"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.member }} has halted. Its log says why."
      - alert: QuorateNoFailureTolerated
        expr: quorate_member_failures_tolerated == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} reports that one more failure stops the quorum."
      - alert: QuorateMemberAlert
        expr: quorate_member_alert{kind!~"halted|no_leader"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} has the alert {{ $labels.kind }}. Its health endpoint says what to do."
      - alert: QuorateMemberBehind
        expr: quorate_member_behind > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} lags. Look at its disk, its processor and its network."
      - alert: QuorateBackupOld
        expr: quorate_member_backup_age_seconds > 26 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The newest backup of {{ $labels.member }} is more than a day old."
      - alert: QuorateClientDisconnected
        expr: quorate_session_connected == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "An instance has no connection to its backend."
