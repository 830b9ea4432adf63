# As florin-alerts-test.yml, for the rules that need days of figures, and so a longer interval.
# tests/cluster/rules.sh cluster-config/deploy/monitoring/florin-trends-test.yml
rule_files: [florin-alerts.yml]
evaluation_interval: 30m
group_eval_order: [florin, florin-history, florin-business]
tests:
  # One byte in five minutes is 288 a day.
  - interval: 5m
    input_series:
      - {series: 'florin_disk_free_bytes{cluster="a",instance="n1"}', values: '1264-1x400'}
      - {series: 'florin_disk_reserve_bytes{cluster="a",instance="n1"}', values: '256x400'}
      - {series: 'florin_disk_free_bytes{cluster="a",instance="n2"}', values: '6400-1x400'}
      - {series: 'florin_disk_reserve_bytes{cluster="a",instance="n2"}', values: '256x400'}
      - {series: 'florin_disk_free_bytes{cluster="a",instance="n3"}', values: '20000-1x400'}
      - {series: 'florin_disk_reserve_bytes{cluster="a",instance="n3"}', values: '256x400'}
      - {series: 'florin_disk_free_bytes{cluster="a",instance="steady"}', values: '300x400'}
      - {series: 'florin_disk_reserve_bytes{cluster="a",instance="steady"}', values: '256x400'}
      - {series: 'florin_disk_free_bytes{cluster="a",instance="freed"}', values: '300+1x400'}
      - {series: 'florin_disk_reserve_bytes{cluster="a",instance="freed"}', values: '256x400'}
      - {series: 'florin_disk_free_bytes{cluster="a",instance="new"}', values: '_x300 1000-10x60'}
      - {series: 'florin_disk_reserve_bytes{cluster="a",instance="new"}', values: '256x400'}
    alert_rule_test:
      - eval_time: 12h
        alertname: FlorinDiskFillsSoon
        exp_alerts: []
      - eval_time: 30h
        alertname: FlorinDiskFillsSoon
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 will fill its disk in 2d 6h 0m 0s."
              runbook: "docs/monitoring/alerts.md#florindiskfillssoon"
          - exp_labels: {severity: "warn", cluster: "a", instance: "n2"}
            exp_annotations:
              summary: "n2 will fill its disk in 20d 2h 0m 0s."
              runbook: "docs/monitoring/alerts.md#florindiskfillssoon"
  # A win is held from the first hour on.
  - interval: 5m
    input_series:
      - {series: 'florin_held_win_oldest_timestamp_seconds{cluster="a"}', values: '3600x320'}
      - {series: 'florin_held_win_oldest_timestamp_seconds{cluster="b"}', values: '0x320'}
    alert_rule_test:
      - eval_time: 24h
        alertname: FlorinWinsHeld
        exp_alerts: []
      - eval_time: 26h
        alertname: FlorinWinsHeld
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a"}
            exp_annotations:
              summary: "a has held a win for over a day."
              runbook: "docs/monitoring/alerts.md#florinwinsheld"
  # A gateway with 29 payments a day rests on the second day, when little is known of it, and after the eighth.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x13300'}
      - {series: 'florin_bookings_total{principal="g1",role="gateway",flow="deposit"}', values: '0+0.02x1440 28.8x1800 28.8+0.02x8280 194.4x1700'}
    alert_rule_test:
      - eval_time: 52h
        alertname: FlorinPrincipalStopped
        exp_alerts: []
      - eval_time: 214h
        alertname: FlorinPrincipalStopped
        exp_alerts: []
      - eval_time: 219h
        alertname: FlorinPrincipalStopped
        exp_alerts:
          - exp_labels: {severity: "warn", role: "gateway", principal: "g1", flow: "deposit"}
            exp_annotations:
              summary: "The gateway g1 has stopped booking: deposit."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
