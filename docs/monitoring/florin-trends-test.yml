# As florin-alerts-test.yml, for the rules that need days of figures, and so a longer interval.
# promtool test rules docs/monitoring/florin-trends-test.yml
rule_files: [florin-alerts.yml]
evaluation_interval: 30m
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
              runbook: "docs/monitoring/README.md#florindiskfillssoon"
          - exp_labels: {severity: "warn", cluster: "a", instance: "n2"}
            exp_annotations:
              summary: "n2 will fill its disk in 20d 2h 0m 0s."
              runbook: "docs/monitoring/README.md#florindiskfillssoon"
