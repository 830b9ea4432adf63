# As florin-alerts-test.yml, for failures of a part of the traffic, and for what only resembles an outage.
# tests/cluster/rules.sh cluster-config/deploy/monitoring/florin-partial-test.yml
rule_files: [florin-alerts.yml]
evaluation_interval: 1m
group_eval_order: [florin, florin-history, florin-business]
tests:
  # The targets get the label `deployment` in a restart of Prometheus, which marks no series as stale.
  - interval: 1m
    input_series:
      - {series: 'up{job="florin",instance="n1"}', values: '1x30'}
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x30'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x30'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+300x30'}
      - {series: 'up{deployment="a",job="florin",instance="n1"}', values: '_x31 1x30'}
      - {series: 'florin_principals_failing{deployment="a",instance="n1"}', values: '_x31 0x30'}
      - {series: 'florin_build_info{deployment="a",instance="n1"}', values: '_x31 1x30'}
      - {series: 'florin_bookings_total{deployment="a",principal="p1",role="provider",flow="bet"}', values: '_x31 9300+300x30'}
    alert_rule_test:
      - eval_time: 45m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
  # In deployment a, the deposits move from g1 to g2, and then the evening halves them. In b, those of g1
  # are lost, which still pages when the smaller total has become usual. In c, the new gateway soon stops too.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{deployment="a"}', values: '0x130'}
      - {series: 'florin_build_info{deployment="a"}', values: '1x130'}
      - {series: 'florin_bookings_total{deployment="a",principal="g1",role="gateway",flow="deposit"}', values: '0+10x59 600x70'}
      - {series: 'florin_bookings_total{deployment="a",principal="g2",role="gateway",flow="deposit"}', values: '0+20x59 1200+30x49 2700+15x20'}
      - {series: 'florin_principals_failing{deployment="b"}', values: '0x130'}
      - {series: 'florin_build_info{deployment="b"}', values: '1x130'}
      - {series: 'florin_bookings_total{deployment="b",principal="g1",role="gateway",flow="deposit"}', values: '0+10x59 600x70'}
      - {series: 'florin_bookings_total{deployment="b",principal="g2",role="gateway",flow="deposit"}', values: '0+20x130'}
      - {series: 'florin_principals_failing{deployment="c"}', values: '0x130'}
      - {series: 'florin_build_info{deployment="c"}', values: '1x130'}
      - {series: 'florin_bookings_total{deployment="c",principal="g1",role="gateway",flow="deposit"}', values: '0+10x59 600x70'}
      - {series: 'florin_bookings_total{deployment="c",principal="g2",role="gateway",flow="deposit"}', values: '_x60 0+10x19 200x50'}
    alert_rule_test:
      - eval_time: 130m
        alertname: FlorinPrincipalStopped
        exp_alerts:
          - exp_labels: {severity: "warn", deployment: "a", role: "gateway", principal: "g1", flow: "deposit"}
            exp_annotations:
              summary: "The gateway g1 has stopped booking: deposit."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
          - exp_labels: {severity: "page", deployment: "b", role: "gateway", principal: "g1"}
            exp_annotations: &stopped
              summary: "The gateway g1 has stopped booking."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
          - exp_labels: {severity: "page", deployment: "c", role: "gateway", principal: "g1"}
            exp_annotations: *stopped
  # Two nodes see ten failures each. In minute 20 a third node books, although the others' streaks stay.
  - interval: 1m
    input_series:
      - {series: 'florin_principal_streak{instance="n1",principal="p1",role="provider"}', values: '0+2x5 10x18'}
      - {series: 'florin_principal_streak{instance="n2",principal="p1",role="provider"}', values: '0+2x5 10x18'}
      - {series: 'florin_transactions_total{instance="n1",principal="p1",role="provider",result="doubtful"}', values: '0+2x24'}
      - {series: 'florin_transactions_total{instance="n3",principal="p1",role="provider",result="booked"}', values: '7x19 8x4'}
    alert_rule_test:
      - eval_time: 19m
        alertname: FlorinPrincipalRefused
        exp_alerts:
          - exp_labels: {severity: "warn", role: "provider", principal: "p1"}
            exp_annotations:
              summary: "Requests in the name of the provider p1 keep failing."
              runbook: "docs/monitoring/alerts.md#florinprincipalrefused"
      - eval_time: 20m
        alertname: FlorinPrincipalRefused
        exp_alerts: []
  # The lobby's fifth player is refused in minute 5, and accepted by another node in minute 7. The other
  # platform has two players, who are each refused on three nodes.
  - interval: 1m
    input_series:
      - {series: 'florin_protection_timestamp_seconds{instance="n1",principal="lobby",role="platform",bucket="0",result="refused"}', values: '1x9'}
      - {series: 'florin_protection_timestamp_seconds{instance="n2",principal="lobby",role="platform",bucket="1",result="refused"}', values: '1x9'}
      - {series: 'florin_protection_timestamp_seconds{instance="n1",principal="lobby",role="platform",bucket="2",result="refused"}', values: '1x9'}
      - {series: 'florin_protection_timestamp_seconds{instance="n2",principal="lobby",role="platform",bucket="3",result="refused"}', values: '1x9'}
      - {series: 'florin_protection_timestamp_seconds{instance="n1",principal="lobby",role="platform",bucket="4",result="refused"}', values: '_x5 300x4'}
      - {series: 'florin_protection_timestamp_seconds{instance="n2",principal="lobby",role="platform",bucket="4",result="accepted"}', values: '1x6 420x2'}
      - {series: 'florin_protection_timestamp_seconds{instance="n1",principal="crm",role="platform",bucket="0",result="refused"}', values: '1x9'}
      - {series: 'florin_protection_timestamp_seconds{instance="n2",principal="crm",role="platform",bucket="0",result="refused"}', values: '1x9'}
      - {series: 'florin_protection_timestamp_seconds{instance="n3",principal="crm",role="platform",bucket="0",result="refused"}', values: '1x9'}
      - {series: 'florin_protection_timestamp_seconds{instance="n1",principal="crm",role="platform",bucket="1",result="refused"}', values: '1x9'}
      - {series: 'florin_protection_timestamp_seconds{instance="n2",principal="crm",role="platform",bucket="1",result="refused"}', values: '1x9'}
      - {series: 'florin_protection_timestamp_seconds{instance="n3",principal="crm",role="platform",bucket="1",result="refused"}', values: '1x9'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinProtectionRefused
        exp_alerts: []
      - eval_time: 6m
        alertname: FlorinProtectionRefused
        exp_alerts:
          - exp_labels: {severity: "page", role: "platform", principal: "lobby"}
            exp_annotations:
              summary: "Self-exclusions or limits that the platform lobby sends are refused."
              runbook: "docs/monitoring/alerts.md#florinprotectionrefused"
      - eval_time: 7m
        alertname: FlorinProtectionRefused
        exp_alerts: []
  # From minute 30, a third of the wins of p1 are held, and all of p2 under a stop. Those of p3 always are.
  - interval: 1m
    input_series:
      - {series: 'florin_flow_transactions_total{principal="p1",role="provider",flow="win",result="booked"}', values: '0+30x29 900+20x20'}
      - {series: 'florin_flow_transactions_total{principal="p1",role="provider",flow="win",result="held"}', values: '_x30 10+10x20'}
      - {series: 'florin_flow_transactions_total{principal="p2",role="provider",flow="win",result="booked"}', values: '0+30x29 900x20'}
      - {series: 'florin_flow_transactions_total{principal="p2",role="provider",flow="win",result="held"}', values: '_x30 30+30x20'}
      - {series: 'florin_stop_timestamp_seconds{what="wins",principal="p2"}', values: '_x30 1800x20'}
      - {series: 'florin_flow_transactions_total{principal="p3",role="provider",flow="win",result="booked"}', values: '0+20x50'}
      - {series: 'florin_flow_transactions_total{principal="p3",role="provider",flow="win",result="held"}', values: '0+10x50'}
    alert_rule_test:
      - eval_time: 39m
        alertname: FlorinFlowDegraded
        exp_alerts: []
      - eval_time: 45m
        alertname: FlorinFlowDegraded
        exp_alerts:
          - exp_labels: {severity: "warn", role: "provider", principal: "p1", flow: "win", result: "held"}
            exp_annotations:
              summary: "In the flow win of the provider p1, far more than usual has the result held."
              runbook: "docs/monitoring/alerts.md#florinflowdegraded"
