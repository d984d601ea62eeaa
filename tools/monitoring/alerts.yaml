# Prometheus rules for Quorate. For the Prometheus Operator, this is the spec of a PrometheusRule.
# A pod that does not start has no metrics, so also keep your alert for pods that are not ready.
groups:
  # The rules for single events compare times, because increase() misses an event before the first scrape of a counter.
  - name: quorate-recipes
    rules:
      # The latest due time that any instance knows. Add the labels that distinguish your applications, if they are others.
      - record: job_name:quorate_job_next_due_seconds:max
        expr: max by (cluster, namespace, job, application, job_name) (quorate_job_next_due_seconds > 0)
      - alert: QuorateJobFailed
        expr: time() - max_over_time(quorate_job_last_failure_seconds[15m]) < 15 * 60
        labels: {severity: warning}
        annotations:
          summary: "A run of the job {{ $labels.job_name }} failed or was lost. The inspector shows why."
      - alert: QuorateJobLate
        expr: time() - job_name:quorate_job_next_due_seconds:max > 5 * 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The job {{ $labels.job_name }} is overdue. Look for a run that hangs, and at the backend."
      # Ends a day after the missed due time, because you may have removed the job on purpose.
      - alert: QuorateJobHasNoInstance
        expr: |
          time() - last_over_time(job_name:quorate_job_next_due_seconds:max[32d]) > 5 * 60 < 24 * 3600
          unless job_name:quorate_job_next_due_seconds:max
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The job {{ $labels.job_name }} is overdue, and no instance has it. Start one."
      - alert: QuorateConfigurationRefused
        expr: quorate_config_refused > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "An instance refuses the configuration {{ $labels.config }}. Correct it, or roll it back."
      # A breaker whose trials fail alternates between open and half open.
      - alert: QuorateBreakerOpen
        expr: |
          max by (cluster, namespace, job, application, breaker) (
            max_over_time(quorate_breaker_state{state="open"}[5m]) > 0
            and ignoring (state) sum without (state) (quorate_breaker_state{state!="closed"}) > 0
          )
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The circuit breaker {{ $labels.breaker }} rejects calls. Look at the service behind it."
      - alert: QuorateLockLost
        expr: time() - max_over_time(quorate_lock_last_loss_seconds[15m]) < 15 * 60
        labels: {severity: warning}
        annotations:
          summary: "A holder lost a lock of {{ $labels.lock }}, so its work may be incomplete. Its log says why."
      - alert: QuorateLeadershipLost
        expr: time() - max_over_time(quorate_leader_last_loss_seconds[15m]) < 15 * 60
        labels: {severity: warning}
        annotations:
          summary: "An instance lost the leadership of {{ $labels.leadership }}. Its log says why."
      - alert: QuorateLongLockWait
        expr: |
          max without (outcome) (quorate_lock_acquire_seconds_max) >= 60
          or quorate_lock_waiting_seconds >= 60
        labels: {severity: warning}
        annotations:
          summary: "A caller has waited a minute or more for a lock of {{ $labels.lock }}. Look at its holder."
  - name: quorate
    rules:
      - alert: QuorateNoLeader
        expr: quorate_member_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.member }} has no leader, so its instance gets no locks."
      # Each new leader restarts all session timeouts. A rolling restart of seven members changes it up to seven times.
      - alert: QuorateLeaderChangesOften
        expr: changes((quorate_member_epoch > 0)[15m:1m]) > 7
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.member }} keeps getting new leaders, so the locks of a crashed instance can stay taken."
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
