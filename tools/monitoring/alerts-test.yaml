# Run with: promtool test rules alerts-test.yaml
# Each series has a value for each minute. Short trouble raises no alert; lasting trouble from minute 20 on does.
rule_files: [alerts.yaml]
tests:
  - name: the first scrape already has the event, and the instance restarts after it
    interval: 1m
    input_series:
      - series: quorate_job_last_failure_seconds{job_name="report"}
        values: _x20 1190x2 stale 0x30
      - series: quorate_job_last_failure_seconds{job_name="healthy"}
        values: _x16 0x40
    alert_rule_test:
      - {alertname: QuorateJobFailed, eval_time: 19m}
      - alertname: QuorateJobFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job_name: report}
            exp_annotations:
              summary: A run of the job report failed or was lost. The inspector shows why.
      - alertname: QuorateJobFailed
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job_name: report}
            exp_annotations:
              summary: A run of the job report failed or was lost. The inspector shows why.
      - {alertname: QuorateJobFailed, eval_time: 36m}
  - name: the first scrape already has the event, and the instance restarts after it
    interval: 1m
    input_series:
      - series: quorate_lock_last_loss_seconds{lock="orders"}
        values: _x20 1190x2 stale 0x30
      - series: quorate_lock_last_loss_seconds{lock="healthy"}
        values: _x16 0x40
    alert_rule_test:
      - {alertname: QuorateLockLost, eval_time: 19m}
      - alertname: QuorateLockLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, lock: orders}
            exp_annotations:
              summary: A holder lost a lock of orders, so its work may be incomplete. Its log says why.
      - alertname: QuorateLockLost
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, lock: orders}
            exp_annotations:
              summary: A holder lost a lock of orders, so its work may be incomplete. Its log says why.
      - {alertname: QuorateLockLost, eval_time: 36m}
  - name: the first scrape already has the event, and the instance restarts after it
    interval: 1m
    input_series:
      - series: quorate_leader_last_loss_seconds{leadership="billing"}
        values: _x20 1190x2 stale 0x30
      - series: quorate_leader_last_loss_seconds{leadership="healthy"}
        values: _x16 0x40
    alert_rule_test:
      - {alertname: QuorateLeadershipLost, eval_time: 19m}
      - alertname: QuorateLeadershipLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, leadership: billing}
            exp_annotations:
              summary: An instance lost the leadership of billing. Its log says why.
      - alertname: QuorateLeadershipLost
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, leadership: billing}
            exp_annotations:
              summary: An instance lost the leadership of billing. Its log says why.
      - {alertname: QuorateLeadershipLost, eval_time: 36m}
  - name: a job is late until it runs; another application does not hide that
    interval: 1m
    input_series:
      - series: quorate_job_next_due_seconds{job="shop", job_name="report", instance="a"}
        values: 600x29 9000x10
      - series: quorate_job_next_due_seconds{job="other", job_name="report", instance="a"}
        values: 9000x40
    alert_rule_test:
      - {alertname: QuorateJobLate, eval_time: 14m}
      - alertname: QuorateJobLate
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, job_name: report}
            exp_annotations:
              summary: The job report is overdue. Look for a run that hangs, and at the backend.
      - {alertname: QuorateJobHasNoInstance, eval_time: 20m}
      - {alertname: QuorateJobLate, eval_time: 31m}
  - name: a paused job is not late, nor one that a cut-off instance believes to be
    interval: 1m
    input_series:
      - series: quorate_job_next_due_seconds{job="shop", job_name="paused", instance="a"}
        values: 60 60 Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf stale
      - series: quorate_job_next_due_seconds{job="shop", job_name="report", instance="a"}
        values: 60x30
      - series: quorate_job_next_due_seconds{job="shop", job_name="report", instance="b"}
        values: 60+60x30
    alert_rule_test:
      - {alertname: QuorateJobLate, eval_time: 12m}
      - {alertname: QuorateJobHasNoInstance, eval_time: 25m}
  - name: all instances stop or close a job long before it is due
    interval: 1m
    input_series:
      - series: quorate_job_next_due_seconds{job="shop", job_name="report", instance="a"}
        values: 7200x5 stale
      - series: quorate_job_next_due_seconds{job="shop", job_name="report", instance="b"}
        values: 7200x5 NaN NaN
    alert_rule_test:
      - {alertname: QuorateJobHasNoInstance, eval_time: 2h}
      - alertname: QuorateJobHasNoInstance
        eval_time: 2h10m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, job_name: report}
            exp_annotations:
              summary: The job report is overdue, and no instance has it. Start one.
      - {alertname: QuorateJobLate, eval_time: 2h10m}
      - {alertname: QuorateJobHasNoInstance, eval_time: 26h1m}
  - name: a refusal lasts from the first scrape until the correction
    interval: 1m
    input_series:
      - series: quorate_config_refused{config="pool"}
        values: 1x59 0x5
    alert_rule_test:
      - alertname: QuorateConfigurationRefused
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, config: pool}
            exp_annotations:
              summary: An instance refuses the configuration pool. Correct it, or roll it back.
      - alertname: QuorateConfigurationRefused
        eval_time: 59m
        exp_alerts:
          - exp_labels: {severity: warning, config: pool}
            exp_annotations:
              summary: An instance refuses the configuration pool. Correct it, or roll it back.
      - {alertname: QuorateConfigurationRefused, eval_time: 61m}
  - name: a breaker opens briefly, then its trials fail, then it is half open without calls
    interval: 1m
    input_series:
      - series: quorate_breaker_state{breaker="payments", state="open"}
        values: 0 1 0 0 0 1 0 1 0 1 0x20
      - series: quorate_breaker_state{breaker="payments", state="closed"}
        values: 1 0 1 1 1 0x25
      - series: quorate_breaker_state{breaker="payments", state="half_open"}
        values: 0 0 0 0 0 0 1 0 1 0 1x20
    alert_rule_test:
      - {alertname: QuorateBreakerOpen, eval_time: 4m}
      - alertname: QuorateBreakerOpen
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, breaker: payments}
            exp_annotations:
              summary: The circuit breaker payments rejects calls. Look at the service behind it.
      - {alertname: QuorateBreakerOpen, eval_time: 20m}
  - name: two breakers of a family stay open, and the others are closed
    interval: 1m
    input_series:
      - series: quorate_breaker_state{breaker="endpoints", state="open"}
        values: 2x5 0x5
      - series: quorate_breaker_state{breaker="endpoints", state="closed"}
        values: 98x5 100x5
    alert_rule_test:
      - alertname: QuorateBreakerOpen
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: warning, breaker: endpoints}
            exp_annotations:
              summary: The circuit breaker endpoints rejects calls. Look at the service behind it.
      - {alertname: QuorateBreakerOpen, eval_time: 7m}
  - name: one caller still waits, and another has given up between two scrapes
    interval: 1m
    input_series:
      - series: quorate_lock_waiting_seconds{lock="orders"}
        values: 0 50 110 170 0x20
      - series: quorate_lock_acquire_seconds_max{lock="orders", outcome="not_acquired"}
        values: 1x9 65 65 0x10
    alert_rule_test:
      - {alertname: QuorateLongLockWait, eval_time: 1m}
      - alertname: QuorateLongLockWait
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, lock: orders}
            exp_annotations:
              summary: A caller has waited a minute or more for a lock of orders. Look at its holder.
      - {alertname: QuorateLongLockWait, eval_time: 6m}
      - alertname: QuorateLongLockWait
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, lock: orders}
            exp_annotations:
              summary: A caller has waited a minute or more for a lock of orders. Look at its holder.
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
  - name: seven members restart in turn, then the leader changes every 10 seconds, and a scrape meets an election
    interval: 1m
    input_series:
      - series: quorate_member_epoch{member="member-1"}
        values: 1 2 0 3 0 4 5 6 7 8x20 14+6x3 0 44+6x9 98x20
    alert_rule_test:
      - {alertname: QuorateLeaderChangesOften, eval_time: 10m}
      - alertname: QuorateLeaderChangesOften
        eval_time: 39m
        exp_alerts:
          - exp_labels: {severity: critical, member: member-1}
            exp_annotations:
              summary: member-1 keeps getting new leaders, so the locks of a crashed instance can stay taken.
      - {alertname: QuorateLeaderChangesOften, eval_time: 55m}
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
