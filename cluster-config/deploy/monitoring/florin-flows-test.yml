# As florin-alerts-test.yml, for the rules that follow a flow of bookings over hours.
# tests/cluster/rules.sh cluster-config/deploy/monitoring/florin-flows-test.yml
rule_files: [florin-alerts.yml]
evaluation_interval: 2m
group_eval_order: [florin, florin-history, florin-business]
tests:
  # A night fades: the bets halve each hour, from 20,000 in five minutes to 150.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x480'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x480'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+4000x59 240000+2000x59 360000+1000x59 420000+500x59 450000+250x59 465000+125x59 472500+60x59 476100+30x59'}
    alert_rule_test:
      - eval_time: 1h20m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
      - eval_time: 3h20m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
      - eval_time: 5h20m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
      - eval_time: 7h20m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
  # A match multiplies the bets by fifty for 25 minutes.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x150'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x150'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+200x59 12000+10000x24 262000+200x65'}
    alert_rule_test:
      - eval_time: 100m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
      - eval_time: 120m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
  # A provider stops after an hour. It is still stopped when its usual number has fallen to zero.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x300'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x300'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+300x59 18000x180 18300+300x59'}
      - {series: 'florin_bookings_total{principal="p2",role="provider",flow="bet"}', values: '0+300x300'}
    alert_rule_test:
      - eval_time: 4h
        alertname: FlorinPrincipalStopped
        exp_alerts:
          - exp_labels: {severity: "page", role: "provider", principal: "p1"}
            exp_annotations:
              summary: "The provider p1 has stopped booking."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
      - eval_time: 4h10m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
  # The nodes forget a stopped provider's series in a restart. It books again in the third hour.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x180'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x180'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+300x59 18000x19 _x80 300+300x20'}
      - {series: 'florin_bookings_total{principal="p2",role="provider",flow="bet"}', values: '0+300x180'}
    alert_rule_test:
      - eval_time: 150m
        alertname: FlorinPrincipalStopped
        exp_alerts:
          - exp_labels: {severity: "page", role: "provider", principal: "p1"}
            exp_annotations:
              summary: "The provider p1 has stopped booking."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
      - eval_time: 166m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
  # All requests of a small provider are refused, but a node sees five of its players only now and then.
  # So the page is often pending and never fires, which must not hold back either warning.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x59 1x30'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x90'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+60x59 3600x30'}
      - {series: 'florin_principal_failing{principal="p1",role="provider",sign="players"}', values: '_x60 1x3 stale _x3 1x3 stale _x3 1x3 stale _x3 1x3 stale'}
      - {series: 'florin_principal_streak{principal="p1",role="provider"}', values: '_x64 20x26'}
      - {series: 'florin_transactions_total{principal="p1",role="provider",result="refused"}', values: '0x59 5+5x30'}
    alert_rule_test:
      - eval_time: 86m
        alertname: FlorinPrincipalRefused
        exp_alerts:
          - exp_labels: {severity: "warn", role: "provider", principal: "p1"}
            exp_annotations:
              summary: "Requests in the name of the provider p1 keep failing."
              runbook: "docs/monitoring/alerts.md#florinprincipalrefused"
      - eval_time: 86m
        alertname: FlorinPrincipalStopped
        exp_alerts:
          - exp_labels: {severity: "warn", role: "provider", principal: "p1", flow: "bet"}
            exp_annotations:
              summary: "The provider p1 has stopped booking: bet."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
  # No node is scraped for ten minutes, when a provider has been stopped for two hours.
  - interval: 1m
    input_series:
      - {series: 'up{job="florin",instance="n1"}', values: '1x180 0x9 1x40'}
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x180 stale _x9 0x40'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x180 stale _x9 1x40'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+300x59 18000x120 stale'}
    alert_rule_test:
      - eval_time: 3h30m
        alertname: FlorinPrincipalStopped
        exp_alerts:
          - exp_labels: {severity: "page", role: "provider", principal: "p1"}
            exp_annotations:
              summary: "The provider p1 has stopped booking."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
          - exp_labels: {severity: "page", role: "provider"}
            exp_annotations:
              summary: "All providers have stopped booking."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
