# As florin-alerts-test.yml, for a losing provider and for staff's stops.
# tests/cluster/rules.sh cluster-config/deploy/monitoring/florin-stops-test.yml
rule_files: [florin-alerts.yml]
evaluation_interval: 2m
group_eval_order: [florin, florin-history, florin-business]
tests:
  # Two nodes give one page. A game's name cannot break out of the command's quotes.
  - interval: 1m
    input_series:
      - {series: 'florin_provider_losing{cluster="c",instance="n1",provider="acme",currency="EUR",game="Joe''s; id"}', values: '_x2 70000x3 stale'}
      - {series: 'florin_provider_losing{cluster="c",instance="n2",provider="acme",currency="EUR",game="Joe''s; id"}', values: '_x2 68000x3 stale'}
      - {series: 'florin_provider_losing{cluster="c",instance="n1",provider="zenith",currency="BTC",game=""}', values: '_x2 1000x3 stale'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinProviderLosing
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "c", provider: "acme", currency: "EUR", game: "Joe's; id"}
            exp_annotations:
              summary: "acme pays far more EUR than usual in c, most of it in the game Joe's; id."
              command: florinctl stop bets,wins --provider acme --game 'Joe'\''s; id' --reason 'Pays too much'
              runbook: "docs/monitoring/alerts.md#florinproviderlosing"
          - exp_labels: {severity: "page", cluster: "c", provider: "zenith", currency: "BTC"}
            exp_annotations:
              summary: "zenith pays far more BTC than usual in c."
              command: florinctl stop bets,wins --provider zenith --reason 'Pays too much'
              runbook: "docs/monitoring/alerts.md#florinproviderlosing"
      - eval_time: 6m
        alertname: FlorinProviderLosing
        exp_alerts: []
  # Every shard has each stop, which warns once.
  - interval: 1m
    input_series:
      - {series: 'florin_stop_timestamp_seconds{cluster="c",what="bets",principal="acme",game="book"}', values: '1x3 stale'}
      - {series: 'florin_stop_timestamp_seconds{cluster="d",what="bets",principal="acme",game="book"}', values: '1x3 stale'}
      - {series: 'florin_stop_timestamp_seconds{cluster="c",what="payouts",principal="",game=""}', values: '1x3 stale'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinStopActive
        exp_alerts:
          - exp_labels: {severity: "warn", what: "bets", principal: "acme", game: "book"}
            exp_annotations:
              summary: "Staff have stopped the bets of acme in the game book."
              runbook: "docs/monitoring/alerts.md#florinstopactive"
          - exp_labels: {severity: "warn", what: "payouts"}
            exp_annotations:
              summary: "Staff have stopped all payouts."
              runbook: "docs/monitoring/alerts.md#florinstopactive"
      - eval_time: 4m
        alertname: FlorinStopActive
        exp_alerts: []
  # Every flow ends in minute 70. Staff have just stopped p1, the only game of p2, the wins of p3 and the
  # payouts of g1. That explains neither g1's deposits, nor p4, of which one game has long been stopped.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x150'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x150'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+300x69 21000x80'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="win"}', values: '0+300x69 21000x80'}
      - {series: 'florin_bookings_total{principal="p2",role="provider",flow="bet"}', values: '0+300x69 21000x80'}
      - {series: 'florin_bookings_total{principal="p3",role="provider",flow="bet"}', values: '0+300x150'}
      - {series: 'florin_bookings_total{principal="p3",role="provider",flow="win"}', values: '0+300x69 21000x80'}
      - {series: 'florin_bookings_total{principal="p4",role="provider",flow="bet"}', values: '0+300x69 21000x80'}
      - {series: 'florin_bookings_total{principal="g1",role="gateway",flow="payout"}', values: '0+10x69 700x80'}
      - {series: 'florin_bookings_total{principal="g1",role="gateway",flow="deposit"}', values: '0+10x69 700x80'}
      - {series: 'florin_stop_timestamp_seconds{what="bets",principal="p1",game=""}', values: '_x70 4200x80'}
      - {series: 'florin_stop_timestamp_seconds{what="bets",principal="p2",game="book"}', values: '_x70 4200x80'}
      - {series: 'florin_stop_timestamp_seconds{what="wins",principal="p3",game=""}', values: '_x70 4200x80'}
      - {series: 'florin_stop_timestamp_seconds{what="bets",principal="p4",game="book"}', values: '1x150'}
      - {series: 'florin_stop_timestamp_seconds{what="payouts",principal="g1",game=""}', values: '_x70 4200x80'}
    alert_rule_test:
      - eval_time: 150m
        alertname: FlorinPrincipalStopped
        exp_alerts:
          - exp_labels: {severity: "page", role: "provider", principal: "p4"}
            exp_annotations:
              summary: "The provider p4 has stopped booking."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
          - exp_labels: {severity: "page", role: "gateway", principal: "g1"}
            exp_annotations:
              summary: "The gateway g1 has stopped booking."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
  # Staff stop all bets for half an hour. The provider does not come back when they lift the stop.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x120'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x120'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+300x69 21000x50'}
      - {series: 'florin_stop_timestamp_seconds{what="bets",principal="",game=""}', values: '_x70 4200x29 stale'}
    alert_rule_test:
      - eval_time: 106m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
      - eval_time: 114m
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
