# As florin-alerts-test.yml, for bulk jobs and for a service key's allowance.
# tests/cluster/rules.sh cluster-config/deploy/monitoring/florin-bulk-test.yml
rule_files: [florin-alerts.yml]
evaluation_interval: 2m
group_eval_order: [florin, florin-history, florin-business]
tests:
  # A job starts in minute 1, is stopped in minute 22, and has finished by minute 30. Two nodes warn once.
  - interval: 1m
    input_series:
      - {series: 'florin_bulk_job_oldest_timestamp_seconds{cluster="c",instance="n1",status="running"}', values: '0 60x20 0x10'}
      - {series: 'florin_bulk_job_oldest_timestamp_seconds{cluster="c",instance="n2",status="running"}', values: '0 60x20 0x10'}
      - {series: 'florin_bulk_job_oldest_timestamp_seconds{cluster="c",instance="n1",status="stopped"}', values: '0x21 60x7 0x2'}
      - {series: 'florin_bulk_job_oldest_timestamp_seconds{cluster="d",instance="n3",status="running"}', values: '0x32'}
    alert_rule_test:
      - eval_time: 16m
        alertname: FlorinBulkJobUnfinished
        exp_alerts: []
      - eval_time: 20m
        alertname: FlorinBulkJobUnfinished
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "c", status: "running"}
            exp_annotations:
              summary: "A running bulk job in c began over 15 minutes ago, and has not finished."
              runbook: "docs/monitoring/alerts.md#florinbulkjobunfinished"
      - eval_time: 24m
        alertname: FlorinBulkJobUnfinished
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "c", status: "stopped"}
            exp_annotations:
              summary: "A stopped bulk job in c began over 15 minutes ago, and has not finished."
              runbook: "docs/monitoring/alerts.md#florinbulkjobunfinished"
      - eval_time: 30m
        alertname: FlorinBulkJobUnfinished
        exp_alerts: []
  # The first refusal warns. The warning ends an hour after the last one, on whichever node.
  - interval: 1m
    input_series:
      - {series: 'florin_allowance_exceeded_timestamp_seconds{cluster="c",instance="n1",principal="crm"}', values: '_x2 120x70'}
      - {series: 'florin_allowance_exceeded_timestamp_seconds{cluster="d",instance="n3",principal="crm"}', values: '_x6 360x66'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinAllowanceExceeded
        exp_alerts: &crm
          - exp_labels: {severity: "warn", principal: "crm"}
            exp_annotations:
              summary: "A request of the service crm was refused, because it exceeded the key's allowance."
              runbook: "docs/monitoring/alerts.md#florinallowanceexceeded"
      - eval_time: 64m
        alertname: FlorinAllowanceExceeded
        exp_alerts: *crm
      - eval_time: 66m
        alertname: FlorinAllowanceExceeded
        exp_alerts: []
