# For `rule_files` of Prometheus, where the scrape job is called starling.
groups:
  - name: starling
    rules:
      - alert: StarlingDown
        expr: up{job="starling"} == 0 unless last_over_time(starling_run_status[30d]) > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "It does not answer, and has not reported the end of a run."}
      - alert: StarlingRoundsStalled
        expr: >
          increase(starling_rounds_total[10m]) == 0
          unless max_over_time(starling_working[10m]) == 1
          unless (starling_working unless starling_working offset 10m)
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "For a quarter of an hour no round has closed, and no host has worked."}
      - alert: StarlingRunAbandoned
        expr: >
          min by (run) (last_over_time(starling_run_unfinished[1d])) == 1
          and max by (run) (count_over_time(starling_run_unfinished[1d])) > 1
          unless on (run) starling_run_unfinished
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "No host of the unfinished run {{ $labels.run }} is left."}
      - alert: StarlingGuaranteeLost
        expr: starling_guarantee_lost == 1
        labels: {severity: critical}
        annotations: {summary: More members lie than the rule withstands.}
      - alert: StarlingMemberKeptOut
        expr: >
          max_over_time(starling_counted_ratio[5m]) < 0.33
          or ((increase(starling_updates_missed_total[5m]) + increase(starling_updates_rejected_total[5m]))
              / increase(starling_updates_expected_total[5m]) > 0.67 unless starling_peer_connected == 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The updates of {{ if $labels.node }}node {{ $labels.node }}{{ else }}host {{ $labels.host }}{{ end }}
            hardly count.
      - alert: StarlingPeerUnreachable
        expr: starling_peer_connected == 0 unless starling_peer_banned == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "There is no connection to {{ $labels.host }}."}
      - alert: StarlingCheckpointOld
        expr: starling_checkpoint_age_seconds > 3600
        labels: {severity: warning}
        annotations: {summary: A crash would lose more than an hour.}
      - alert: StarlingJobsWithoutWorkers
        expr: starling_shards_open > 0 and starling_workers == 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: Jobs wait and no worker is there.}
      - alert: StarlingTokenGuessed
        expr: increase(starling_api_refused_total{reason="no_token"}[5m]) > 100
        labels: {severity: warning}
        annotations: {summary: Many requests come without the token.}
      - alert: StarlingRunFailed
        expr: last_over_time(starling_run_status[1h]) == 2
        labels: {severity: critical}
        annotations: {summary: The run has ended without its result.}
      - alert: StarlingSecureSumsMissing
        expr: increase(starling_secure_sums_missing_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: Secure sums are given up for lack of members.}
      - alert: StarlingHandshakesFail
        expr: increase(starling_host_connection_failures_total{reason!="unreachable"}[10m]) > 3
        labels: {severity: warning}
        annotations: {summary: "Connections fail: {{ $labels.reason }}."}
      - alert: StarlingMailboxGrows
        expr: >
          starling_actor_mailbox_length > 1000 and min_over_time(starling_actor_mailbox_length[5m])
          > max_over_time(starling_actor_mailbox_length[5m] offset 10m)
        labels: {severity: warning}
        annotations: {summary: "The {{ $labels.kind }} actors get more messages than they handle."}
  # Not every deployment has these metrics.
  - name: starling-features
    rules:
      - alert: StarlingCertificateExpires
        expr: starling_host_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations: {summary: The certificate expires within two weeks.}
      - alert: StarlingPrivacyBudgetLow
        expr: starling_dataset_epsilon / starling_dataset_epsilon_budget > 0.9
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.dataset }} has spent nine tenths of its privacy budget."}
      - alert: StarlingNotPrivate
        expr: starling_privacy_epsilon{noise="seeded_not_private"}
        labels: {severity: critical}
        annotations: {summary: The privacy noise is seeded and protects nothing.}
      - alert: StarlingSiteOffline
        expr: starling_site_connected == 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.site }} is not connected to the hub."}
      - alert: StarlingRunAwaitsApproval
        expr: max by (site) (starling_site_awaiting_approval) > 0
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "A run waits for the data steward of {{ $labels.site }}."}
      - alert: StarlingSubmittedRunFailed
        expr: delta(starling_federation_runs{state="failed"}[30m]) > 0
        labels: {severity: warning}
        annotations: {summary: A run of the federation has failed.}
      - alert: StarlingProgramValuesRejected
        expr: increase(starling_program_values_rejected_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: A federated program receives invalid values.}
      - alert: StarlingAgentRecordsRejected
        expr: increase(starling_knowledge_rejected_records_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: An agent sends invalid records.}
      - alert: StarlingWorkerDisconnected
        expr: starling_worker_connected == 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: The worker does not reach its server.}
