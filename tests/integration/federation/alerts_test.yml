rule_files: [../../../deploy/monitoring/alerts.yml]
tests:
  - name: a finished run and a healthy hub
    interval: 1m
    input_series:
      - {series: 'up{job="starling"}', values: 1 1 0+0x20}
      - {series: 'starling_run_status{job="starling"}', values: 0 1 stale}
      - {series: 'starling_dataset_epsilon', values: 3+0x20}
      - {series: 'starling_dataset_epsilon_budget', values: 8+0x20}
      - {series: 'starling_host_certificate_expiry_timestamp_seconds', values: 3000000+0x20}
      - {series: 'starling_federation_runs{state="finished"}', values: 0+1x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
  - name: a second run has crashed
    interval: 1m
    input_series:
      - {series: 'up{job="starling"}', values: 1 1 0+0x20}
      - {series: 'starling_run_status{job="starling"}', values: 1 0 stale}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingDown"}', value: 1}]
  - name: RunFailed
    interval: 1m
    input_series:
      - {series: 'starling_run_status{job="starling"}', values: 0 2 stale}
      - {series: 'up{job="starling"}', values: 1 1 0+0x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingRunFailed"}', value: 1}]
  - name: SecureSumsMissing
    interval: 1m
    input_series:
      - {series: 'starling_secure_sums_missing_total', values: 0+1x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingSecureSumsMissing"}', value: 1}]
  - name: HandshakesFail
    interval: 1m
    input_series:
      - {series: 'starling_host_connection_failures_total{reason="clock"}', values: 0+1x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingHandshakesFail"}', value: 1}]
  - name: CertificateExpires
    interval: 1m
    input_series:
      - {series: 'starling_host_certificate_expiry_timestamp_seconds', values: 1000000+0x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingCertificateExpires"}', value: 1}]
  - name: PrivacyBudgetLow
    interval: 1m
    input_series:
      - {series: 'starling_dataset_epsilon', values: 7.5+0x20}
      - {series: 'starling_dataset_epsilon_budget', values: 8+0x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingPrivacyBudgetLow"}', value: 1}]
  - name: NotPrivate
    interval: 1m
    input_series:
      - {series: 'starling_privacy_epsilon{noise="seeded_not_private"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingNotPrivate"}', value: 1}]
  - name: SiteOffline
    interval: 1m
    input_series:
      - {series: 'starling_site_connected', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingSiteOffline"}', value: 1}]
  - name: SubmittedRunFailed
    interval: 1m
    input_series:
      - {series: 'starling_federation_runs{state="failed"}', values: 0 1+0x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingSubmittedRunFailed"}', value: 1}]
  - name: RunAwaitsApproval
    interval: 1m
    input_series:
      - {series: 'starling_site_awaiting_approval{site="north"}', values: 1+0x70}
      - {series: 'starling_site_awaiting_approval{site="south"}', values: 0+0x70}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples: [{labels: '{alertname="StarlingRunAwaitsApproval"}', value: 1}]
  - name: ProgramValuesRejected
    interval: 1m
    input_series:
      - {series: 'starling_program_values_rejected_total', values: 0+1x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingProgramValuesRejected"}', value: 1}]
  - name: AgentRecordsRejected
    interval: 1m
    input_series:
      - {series: 'starling_knowledge_rejected_records_total', values: 0+1x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingAgentRecordsRejected"}', value: 1}]
  - name: WorkerDisconnected
    interval: 1m
    input_series:
      - {series: 'starling_worker_connected', values: 0+0x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="StarlingWorkerDisconnected"}', value: 1}]
