# Each rule with figures at which it must fire, and figures at which it must not.
# tests/cluster/rules.sh cluster-config/deploy/monitoring/florin-alerts-test.yml
rule_files: [florin-alerts.yml]
evaluation_interval: 15s
group_eval_order: [florin, florin-history, florin-business]
tests:
  - interval: 1m
    input_series:
      - {series: 'florin_leader{cluster="a",instance="n1"}', values: '0x40'}
      - {series: 'florin_leader{cluster="a",instance="n2"}', values: '0x40'}
    alert_rule_test:
      - eval_time: 1m
        alertname: FlorinNoLeader
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "a has no leader and cannot accept writes, or Prometheus lacks a key for /metrics."
              runbook: "docs/monitoring/alerts.md#florinnoleader"
  - interval: 1m
    input_series:
      - {series: 'florin_leader{cluster="a",instance="n1"}', values: '0x40'}
      - {series: 'florin_leader{cluster="a",instance="n2"}', values: '1x40'}
    alert_rule_test:
      - eval_time: 1m
        alertname: FlorinNoLeader
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'up{job="florin-haproxy",instance="p1"}', values: '1x5 0x20'}
      - {series: 'probe_success{job="florin-public",instance="p2"}', values: '1x5 0x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinProxyDown
        exp_alerts: []
      - eval_time: 7m
        alertname: FlorinProxyDown
        exp_alerts:
          - exp_labels: {severity: "page", job: "florin-haproxy", instance: "p1"}
            exp_annotations:
              summary: "The proxy at p1 serves no bets."
              runbook: "docs/monitoring/alerts.md#florinproxydown"
          - exp_labels: {severity: "page", job: "florin-public", instance: "p2"}
            exp_annotations:
              summary: "The proxy at p2 serves no bets."
              runbook: "docs/monitoring/alerts.md#florinproxydown"
  - interval: 1m
    input_series:
      - {series: 'haproxy_server_status{job="florin-haproxy",instance="p1",proxy="nodes",server="node2",state="UP"}', values: '1x2 0x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinProxyLacksHost
        exp_alerts: []
      - eval_time: 9m
        alertname: FlorinProxyLacksHost
        exp_alerts:
          - exp_labels: {severity: "warn", job: "florin-haproxy", instance: "p1", proxy: "nodes", server: "node2", state: "UP"}
            exp_annotations:
              summary: "The proxy at p1 cannot fall back to another host."
              runbook: "docs/monitoring/alerts.md#florinproxylackshost"
  - interval: 1m
    input_series:
      - {series: 'haproxy_frontend_denied_connections_total{instance="p1",proxy="cluster"}', values: '7x5 8+1x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinProxyRefusing
        exp_alerts: []
      - eval_time: 7m
        alertname: FlorinProxyRefusing
        exp_alerts:
          - exp_labels: {severity: "warn", instance: "p1", proxy: "cluster"}
            exp_annotations:
              summary: "The proxy at p1 refuses some connections of a client."
              runbook: "docs/monitoring/alerts.md#florinproxyrefusing"
  - interval: 1m
    input_series:
      - {series: 'probe_ssl_earliest_cert_expiry{job="florin-public",instance="p1"}', values: '1210000x20'}
      # The certificate that ends first at p2 is on no needed path.
      - {series: 'probe_ssl_earliest_cert_expiry{job="florin-public",instance="p2"}', values: '1000x20'}
      - {series: 'probe_ssl_last_chain_expiry_timestamp_seconds{job="florin-public",instance="p2"}', values: '9000000x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinPublicCertificateExpiring
        exp_alerts: []
      - eval_time: 7m
        alertname: FlorinPublicCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: "warn", job: "florin-public", instance: "p1"}
            exp_annotations:
              summary: "The public certificate at p1 expires within 14 days."
              runbook: "docs/monitoring/alerts.md#florinpubliccertificateexpiring"
  - interval: 1m
    input_series:
      - {series: 'up{job="florin-public",instance="p1"}', values: '1x2 0x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinProbeDown
        exp_alerts: []
      - eval_time: 9m
        alertname: FlorinProbeDown
        exp_alerts:
          - exp_labels: {severity: "warn", job: "florin-public", instance: "p1"}
            exp_annotations:
              summary: "Nothing probes the public port at p1."
              runbook: "docs/monitoring/alerts.md#florinprobedown"
  - interval: 1m
    input_series:
      - {series: 'florin_log_lines_dropped_total{instance="p1"}', values: '7x5 8+1x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinLogLinesDropped
        exp_alerts: []
      - eval_time: 7m
        alertname: FlorinLogLinesDropped
        exp_alerts:
          - exp_labels: {severity: "warn", instance: "p1"}
            exp_annotations:
              summary: "p1 drops log lines, because nothing reads them."
              runbook: "docs/monitoring/alerts.md#florinloglinesdropped"
  - interval: 1m
    input_series:
      - {series: 'florin_https_handshakes_delayed_total{cluster="a",instance="n1"}', values: '0x5 1500x10'}
      - {series: 'florin_https_handshakes_delayed_total{cluster="a",instance="n2"}', values: '0+5x15'}
      - {series: 'haproxy_frontend_current_sessions{instance="p1",proxy="cluster"}', values: '3000x5 17000x10'}
      - {series: 'haproxy_frontend_limit_sessions{instance="p1",proxy="cluster"}', values: '20000x15'}
      - {series: 'haproxy_process_current_connections{instance="p2"}', values: '100x5 1900x10'}
      - {series: 'haproxy_process_max_connections{instance="p2"}', values: '2000x15'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinHandshakesDelayed
        exp_alerts: []
      - eval_time: 7m
        alertname: FlorinHandshakesDelayed
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 gets more TLS handshakes than it can complete in time."
              runbook: "docs/monitoring/alerts.md#florinhandshakesdelayed"
      - eval_time: 5m
        alertname: FlorinProxyFull
        exp_alerts: []
      - eval_time: 8m
        alertname: FlorinProxyFull
        exp_alerts:
          - exp_labels: {severity: "page", instance: "p1", proxy: "cluster"}
            exp_annotations:
              summary: "HAProxy at p1 is near its limit of connections."
              runbook: "docs/monitoring/alerts.md#florinproxyfull"
          - exp_labels: {severity: "page", instance: "p2"}
            exp_annotations:
              summary: "HAProxy at p2 is near its limit of connections."
              runbook: "docs/monitoring/alerts.md#florinproxyfull"
  # All nodes die: none has figures any more.
  - interval: 1m
    input_series:
      - {series: 'up{job="florin",cluster="a",instance="n1"}', values: '1x5 0x40'}
      - {series: 'up{job="florin",cluster="a",instance="n2"}', values: '1x5 0x40'}
      - {series: 'florin_leader{cluster="a",instance="n1"}', values: '1x5 stale'}
      - {series: 'florin_leader{cluster="a",instance="n2"}', values: '0x5 stale'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinNoLeader
        exp_alerts: []
      - eval_time: 8m
        alertname: FlorinNoLeader
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "a has no leader and cannot accept writes, or Prometheus lacks a key for /metrics."
              runbook: "docs/monitoring/alerts.md#florinnoleader"
  - interval: 1m
    input_series:
      - {series: 'up{job="florin",cluster="a",instance="n1"}', values: '0x40'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinNodeDown
        exp_alerts:
          - exp_labels: {severity: "warn", job: "florin", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 of a is unreachable, or Prometheus lacks a key for its /metrics."
              runbook: "docs/monitoring/alerts.md#florinnodedown"
  - interval: 1m
    input_series:
      - {series: 'up{job="florin",cluster="a",instance="n1"}', values: '1x40'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinNodeDown
        exp_alerts: []
  # Three voters and two stand-bys; a voter is down.
  - interval: 1m
    input_series:
      - {series: 'up{job="florin",cluster="a",instance="n1"}', values: '1x40'}
      - {series: 'up{job="florin",cluster="a",instance="n2"}', values: '1x40'}
      - {series: 'up{job="florin",cluster="a",instance="n3"}', values: '0x40'}
      - {series: 'up{job="florin",cluster="a",instance="n4"}', values: '1x40'}
      - {series: 'up{job="florin",cluster="a",instance="n5"}', values: '1x40'}
      - {series: 'florin_members{cluster="a",instance="n1"}', values: '5x40'}
      - {series: 'florin_voters{cluster="a",instance="n1"}', values: '3x40'}
      - {series: 'florin_voters_connected{cluster="a",instance="n1"}', values: '2x40'}
      - {series: 'florin_voters_connected{cluster="a",instance="n4"}', values: '2x40'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinQuorumAtRisk
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "If one more voter fails, a loses its quorum."
              runbook: "docs/monitoring/alerts.md#florinquorumatrisk"
  # Both stand-bys are down, and one node has lost a link.
  - interval: 1m
    input_series:
      - {series: 'up{job="florin",cluster="a",instance="n1"}', values: '1x40'}
      - {series: 'up{job="florin",cluster="a",instance="n2"}', values: '1x40'}
      - {series: 'up{job="florin",cluster="a",instance="n3"}', values: '1x40'}
      - {series: 'up{job="florin",cluster="a",instance="n4"}', values: '0x40'}
      - {series: 'up{job="florin",cluster="a",instance="n5"}', values: '0x40'}
      - {series: 'florin_members{cluster="a",instance="n1"}', values: '5x40'}
      - {series: 'florin_voters{cluster="a",instance="n1"}', values: '3x40'}
      - {series: 'florin_voters_connected{cluster="a",instance="n1"}', values: '3x40'}
      - {series: 'florin_voters_connected{cluster="a",instance="n2"}', values: '2x40'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinQuorumAtRisk
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_leader{cluster="a",instance="n1"}', values: '1x40'}
      - {series: 'florin_leader_known{cluster="a",instance="n1"}', values: '1x40'}
      - {series: 'florin_leader{cluster="a",instance="n2"}', values: '0x40'}
      - {series: 'florin_leader_known{cluster="a",instance="n2"}', values: '0x40'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinNodeWithoutLeader
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n2"}
            exp_annotations:
              summary: "n2 cannot reach a leader, although a has one."
              runbook: "docs/monitoring/alerts.md#florinnodewithoutleader"
  # Nobody leads here: that is FlorinNoLeader's; another cluster's leader does not count.
  - interval: 1m
    input_series:
      - {series: 'florin_leader{cluster="a",instance="n1"}', values: '0x40'}
      - {series: 'florin_leader_known{cluster="a",instance="n1"}', values: '0x40'}
      - {series: 'florin_leader{cluster="b",instance="n1"}', values: '1x40'}
      - {series: 'florin_leader_known{cluster="b",instance="n1"}', values: '1x40'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinNodeWithoutLeader
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_leader_changes_total{cluster="a",instance="n1"}', values: '0+1x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinLeaderUnstable
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a"}
            exp_annotations:
              summary: "a changed its leader more than five times in ten minutes."
              runbook: "docs/monitoring/alerts.md#florinleaderunstable"
  - interval: 1m
    input_series:
      - {series: 'florin_leader_changes_total{cluster="a",instance="n1"}', values: '1x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinLeaderUnstable
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_peer_connected{cluster="a",instance="n1",peer="2"}', values: '0x40'}
    alert_rule_test:
      - eval_time: 3m
        alertname: FlorinPeerLinkDown
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1", peer: "2"}
            exp_annotations:
              summary: "n1 has no connection to node 2."
              runbook: "docs/monitoring/alerts.md#florinpeerlinkdown"
  - interval: 1m
    input_series:
      - {series: 'florin_peer_connected{cluster="a",instance="n1",peer="2"}', values: '1x40'}
    alert_rule_test:
      - eval_time: 3m
        alertname: FlorinPeerLinkDown
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_commit_index{cluster="a",instance="n1"}', values: '20000x40'}
      - {series: 'florin_applied_index{cluster="a",instance="n2"}', values: '100x40'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinNodeBehind
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n2"}
            exp_annotations:
              summary: "n2 is 19900 entries behind."
              runbook: "docs/monitoring/alerts.md#florinnodebehind"
  - interval: 1m
    input_series:
      - {series: 'florin_commit_index{cluster="a",instance="n1"}', values: '20000x40'}
      - {series: 'florin_applied_index{cluster="a",instance="n2"}', values: '19990x40'}
      - {series: 'florin_commit_index{cluster="b",instance="m1"}', values: '5000000x40'}
      - {series: 'florin_applied_index{cluster="b",instance="m1"}', values: '5000000x40'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinNodeBehind
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_commit_latency_seconds_bucket{cluster="a",instance="n1",le="0.2"}', values: '0x40'}
      - {series: 'florin_commit_latency_seconds_bucket{cluster="a",instance="n1",le="0.5"}', values: '0+100x40'}
      - {series: 'florin_commit_latency_seconds_bucket{cluster="a",instance="n1",le="+Inf"}', values: '0+100x40'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FlorinSlowCommits
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a"}
            exp_annotations:
              summary: "The p99 commit latency of a is 0.497 s."
              runbook: "docs/monitoring/alerts.md#florinslowcommits"
  - interval: 1m
    input_series:
      - {series: 'florin_commit_latency_seconds_bucket{cluster="a",instance="n1",le="0.2"}', values: '0+100x40'}
      - {series: 'florin_commit_latency_seconds_bucket{cluster="a",instance="n1",le="0.5"}', values: '0+100x40'}
      - {series: 'florin_commit_latency_seconds_bucket{cluster="a",instance="n1",le="+Inf"}', values: '0+100x40'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FlorinSlowCommits
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_log_sync_seconds_bucket{cluster="a",instance="n1",le="0.1"}', values: '0x40'}
      - {series: 'florin_log_sync_seconds_bucket{cluster="a",instance="n1",le="0.2"}', values: '0+100x40'}
      - {series: 'florin_log_sync_seconds_bucket{cluster="a",instance="n1",le="+Inf"}', values: '0+100x40'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FlorinSlowDisk
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "The p99 log sync time of n1 is 0.199 s."
              runbook: "docs/monitoring/alerts.md#florinslowdisk"
  - interval: 1m
    input_series:
      - {series: 'florin_log_sync_seconds_bucket{cluster="a",instance="n1",le="0.1"}', values: '0+100x40'}
      - {series: 'florin_log_sync_seconds_bucket{cluster="a",instance="n1",le="0.2"}', values: '0+100x40'}
      - {series: 'florin_log_sync_seconds_bucket{cluster="a",instance="n1",le="+Inf"}', values: '0+100x40'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FlorinSlowDisk
        exp_alerts: []
  # The disk hangs, so the histogram stands still.
  - interval: 5s
    input_series:
      - {series: 'florin_log_sync_age_seconds{cluster="a",instance="n1"}', values: '0+5x20'}
    alert_rule_test:
      - eval_time: 15s
        alertname: FlorinSlowDisk
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "The disk or the main loop of n1 hangs."
              runbook: "docs/monitoring/alerts.md#florinslowdisk"
  # A read or a sync has caught the main loop.
  - interval: 5s
    input_series:
      - {series: 'florin_up{cluster="a",instance="n1"}', values: '1 0x20'}
    alert_rule_test:
      - eval_time: 30s
        alertname: FlorinSlowDisk
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "The disk or the main loop of n1 hangs."
              runbook: "docs/monitoring/alerts.md#florinslowdisk"
  - interval: 5s
    input_series:
      - {series: 'florin_log_sync_age_seconds{cluster="a",instance="n1"}', values: '0 1 0 2 0'}
    alert_rule_test:
      - eval_time: 15s
        alertname: FlorinSlowDisk
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_stalled{cluster="a",instance="n1"}', values: '1x40'}
      - {series: 'florin_leader{cluster="a",instance="n2"}', values: '1x40'}
    alert_rule_test:
      - eval_time: 1m
        alertname: FlorinNodeStalled
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 is stalled or behind, and refuses writes."
              runbook: "docs/monitoring/alerts.md#florinnodestalled"
  - interval: 1m
    input_series:
      - {series: 'florin_behind{cluster="a",instance="n1"}', values: '1x40'}
      - {series: 'florin_leader{cluster="a",instance="n2"}', values: '1x40'}
    alert_rule_test:
      - eval_time: 1m
        alertname: FlorinNodeStalled
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 is stalled or behind, and refuses writes."
              runbook: "docs/monitoring/alerts.md#florinnodestalled"
  # FlorinNoLeader covers this.
  - interval: 1m
    input_series:
      - {series: 'florin_behind{cluster="a",instance="n1"}', values: '1x40'}
      - {series: 'florin_leader{cluster="a",instance="n2"}', values: '0x40'}
    alert_rule_test:
      - eval_time: 1m
        alertname: FlorinNodeStalled
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_slow_handovers_total{cluster="a",instance="n1"}', values: '0x5 1x30'}
    alert_rule_test:
      - eval_time: 7m
        alertname: FlorinLeaderHandedOver
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 gave up leadership because it was slower than the other nodes."
              runbook: "docs/monitoring/alerts.md#florinleaderhandedover"
  - interval: 1m
    input_series:
      - {series: 'florin_slow_handovers_total{cluster="a",instance="n1"}', values: '0x5 1x30'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FlorinLeaderHandedOver
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_peer_round_trip_seconds{cluster="a",instance="n1",peer="4"}', values: '0.5x40'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinPeerSlow
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1", peer: "4"}
            exp_annotations:
              summary: "A round trip from n1 to node 4 takes 500ms."
              runbook: "docs/monitoring/alerts.md#florinpeerslow"
  - interval: 1m
    input_series:
      - {series: 'florin_peer_round_trip_seconds{cluster="a",instance="n1",peer="4"}', values: '0.08x40'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinPeerSlow
        exp_alerts: []
  # Twenty refused wins.
  - interval: 1m
    input_series:
      - {series: 'florin_provider_unpaid_total{cluster="a",instance="n1",provider="demo"}', values: '3x20 23x20'}
    alert_rule_test:
      - eval_time: 22m
        alertname: FlorinProviderUnpaid
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", provider: "demo"}
            exp_annotations:
              summary: "a refuses wins or rollbacks of demo."
              runbook: "docs/monitoring/alerts.md#florinproviderunpaid"
  # They are the provider's first requests.
  - interval: 1m
    input_series:
      - {series: 'florin_up{cluster="a",instance="n1"}', values: '1x40'}
      - {series: 'florin_provider_unpaid_total{cluster="a",instance="n1",provider="demo"}', values: '_x20 20x20'}
    alert_rule_test:
      - eval_time: 22m
        alertname: FlorinProviderUnpaid
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", provider: "demo"}
            exp_annotations:
              summary: "a refuses wins or rollbacks of demo."
              runbook: "docs/monitoring/alerts.md#florinproviderunpaid"
  - interval: 1m
    input_series:
      - {series: 'florin_provider_unpaid_total{cluster="a",instance="n1",provider="demo"}', values: '_x20 20x20'}
    alert_rule_test:
      - eval_time: 35m
        alertname: FlorinProviderUnpaid
        exp_alerts: []
  # They are older than Prometheus's data.
  - interval: 1m
    input_series:
      - {series: 'florin_up{cluster="a",instance="n1"}', values: '1x20'}
      - {series: 'florin_provider_unpaid_total{cluster="a",instance="n1",provider="demo"}', values: '20x20'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinProviderUnpaid
        exp_alerts: []
  # One win is retried in vain each minute.
  - interval: 1m
    input_series:
      - {series: 'florin_provider_unpaid_total{cluster="a",instance="n1",provider="demo"}', values: '0+1x20'}
    alert_rule_test:
      - eval_time: 14m
        alertname: FlorinProviderUnpaid
        exp_alerts: []
      - eval_time: 18m
        alertname: FlorinProviderUnpaid
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", provider: "demo"}
            exp_annotations:
              summary: "a keeps refusing a win or rollback of demo."
              runbook: "docs/monitoring/alerts.md#florinproviderunpaid"
  # A thousand bets without funds each minute.
  - interval: 1m
    input_series:
      - {series: 'florin_provider_unpaid_total{cluster="a",instance="n1",provider="demo"}', values: '0x40'}
      - {series: 'florin_provider_requests_total{cluster="a",instance="n1",provider="demo",result="rejected"}', values: '0+1000x40'}
      - {series: 'florin_provider_requests_total{cluster="a",instance="n1",provider="demo",result="failed"}', values: '0x40'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FlorinProviderUnpaid
        exp_alerts: []
  # A thousand bets without funds each minute.
  - interval: 1m
    input_series:
      - {series: 'florin_provider_unpaid_total{cluster="a",instance="n1",provider="demo"}', values: '0x40'}
      - {series: 'florin_provider_requests_total{cluster="a",instance="n1",provider="demo",result="rejected"}', values: '0+1000x40'}
      - {series: 'florin_provider_requests_total{cluster="a",instance="n1",provider="demo",result="failed"}', values: '0x40'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FlorinProviderFailing
        exp_alerts: []
  - interval: 15s
    input_series:
      - {series: 'florin_provider_requests_total{cluster="a",instance="n1",provider="demo",result="ok"}', values: '0+900x40'}
      - {series: 'florin_provider_requests_total{cluster="a",instance="n1",provider="demo",result="failed"}', values: '0+100x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinProviderFailing
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", provider: "demo"}
            exp_annotations:
              summary: "Over 5% of the requests of demo fail or time out in a."
              runbook: "docs/monitoring/alerts.md#florinproviderfailing"
  # One short outage.
  - interval: 15s
    input_series:
      - {series: 'florin_provider_requests_total{cluster="a",instance="n1",provider="demo",result="ok"}', values: '0+100x60'}
      - {series: 'florin_provider_requests_total{cluster="a",instance="n1",provider="demo",result="failed"}', values: '0x24 500x40'}
    alert_rule_test:
      - eval_time: 9m
        alertname: FlorinProviderFailing
        exp_alerts: []
  - interval: 15s
    input_series:
      - {series: 'florin_provider_overloaded_total{cluster="a",instance="n1",provider="demo"}', values: '0+50x40'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinProviderOverloaded
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", provider: "demo"}
            exp_annotations:
              summary: "a refuses requests of demo as overloaded."
              runbook: "docs/monitoring/alerts.md#florinprovideroverloaded"
  - interval: 15s
    input_series:
      - {series: 'florin_provider_overloaded_total{cluster="a",instance="n1",provider="demo"}', values: '0x8 50x40'}
    alert_rule_test:
      - eval_time: 4m30s
        alertname: FlorinProviderOverloaded
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_provider_request_seconds_bucket{cluster="a",instance="n1",provider="demo",le="0.5"}', values: '0+900x40'}
      - {series: 'florin_provider_request_seconds_bucket{cluster="a",instance="n1",provider="demo",le="2.5"}', values: '0+1000x40'}
      - {series: 'florin_provider_request_seconds_bucket{cluster="a",instance="n1",provider="demo",le="+Inf"}', values: '0+1000x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinProviderSlow
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", provider: "demo"}
            exp_annotations:
              summary: "The p99 latency of demo in a is above 0.5 s."
              runbook: "docs/monitoring/alerts.md#florinproviderslow"
  - interval: 1m
    input_series:
      - {series: 'florin_provider_request_seconds_bucket{cluster="a",instance="n1",provider="demo",le="0.5"}', values: '0+999x40'}
      - {series: 'florin_provider_request_seconds_bucket{cluster="a",instance="n1",provider="demo",le="2.5"}', values: '0+1000x40'}
      - {series: 'florin_provider_request_seconds_bucket{cluster="a",instance="n1",provider="demo",le="+Inf"}', values: '0+1000x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinProviderSlow
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_loop_blocked_seconds_total{cluster="a",instance="n1"}', values: '0x8 2x20'}
      - {series: 'florin_loop_blocked_seconds_total{cluster="a",instance="n2"}', values: '0x8 0.3x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinLoopBlocked
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "The main loop of n1 was blocked for over a second in five minutes."
              runbook: "docs/monitoring/alerts.md#florinloopblocked"
      - eval_time: 20m
        alertname: FlorinLoopBlocked
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_overloaded_total{cluster="a",instance="n1"}', values: '0+60x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinOverloaded
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 is overloaded and rejects requests."
              runbook: "docs/monitoring/alerts.md#florinoverloaded"
  - interval: 1m
    input_series:
      - {series: 'florin_overloaded_total{cluster="a",instance="n1"}', values: '7x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinOverloaded
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_http_requests_total{cluster="a",instance="n1",status="504"}', values: '0+60x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinOutcomesUnknown
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "a returns 504 (outcome unknown); clients must retry."
              runbook: "docs/monitoring/alerts.md#florinoutcomesunknown"
  - interval: 1m
    input_series:
      - {series: 'florin_http_requests_total{cluster="a",instance="n1",status="200"}', values: '0+60x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinOutcomesUnknown
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_http_requests_total{cluster="a",instance="n1",status="500"}', values: '0 0 1x40'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinInternalErrors
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "a returned an internal error (500)."
              runbook: "docs/monitoring/alerts.md#florininternalerrors"
  - interval: 1m
    input_series:
      - {series: 'florin_http_requests_total{cluster="a",instance="n1",status="503"}', values: '0 0 1x40'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinInternalErrors
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_changes_bytes{cluster="a",instance="n1"}', values: '500000000x40'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinCheckpointLate
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 holds 5e+08 bytes in its memtable; checkpoints are falling behind."
              runbook: "docs/monitoring/alerts.md#florincheckpointlate"
  - interval: 1m
    input_series:
      - {series: 'florin_changes_bytes{cluster="a",instance="n1"}', values: '100000000x40'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinCheckpointLate
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'process_open_fds{job="florin",cluster="a",instance="n1"}', values: '90x40'}
      - {series: 'process_max_fds{job="florin",cluster="a",instance="n1"}', values: '100x40'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinFilesNearLimit
        exp_alerts:
          - exp_labels: {severity: "warn", job: "florin", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 uses over 80% of its file descriptor limit."
              runbook: "docs/monitoring/alerts.md#florinfilesnearlimit"
  - interval: 1m
    input_series:
      - {series: 'process_open_fds{job="florin",cluster="a",instance="n1"}', values: '20x40'}
      - {series: 'process_max_fds{job="florin",cluster="a",instance="n1"}', values: '100x40'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinFilesNearLimit
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{job="florin",cluster="a",instance="n1"}', values: '1+60x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinRestarting
        exp_alerts:
          - exp_labels: {severity: "page", job: "florin", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 restarted more than twice in 15 minutes."
              runbook: "docs/monitoring/alerts.md#florinrestarting"
  - interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{job="florin",cluster="a",instance="n1"}', values: '1x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinRestarting
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_build_info{cluster="a",instance="n1",version="1"}', values: '1x90'}
      - {series: 'florin_build_info{cluster="a",instance="n2",version="2"}', values: '1x90'}
    alert_rule_test:
      - eval_time: 80m
        alertname: FlorinVersionsDiffer
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a"}
            exp_annotations:
              summary: "a has run two versions for an hour: an upgrade is incomplete."
              runbook: "docs/monitoring/alerts.md#florinversionsdiffer"
  - interval: 1m
    input_series:
      - {series: 'florin_build_info{cluster="a",instance="n1",version="1"}', values: '1x90'}
      - {series: 'florin_build_info{cluster="a",instance="n2",version="1"}', values: '1x90'}
    alert_rule_test:
      - eval_time: 80m
        alertname: FlorinVersionsDiffer
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_writes_refused{cluster="a",instance="n1"}', values: '0x5 1x10 0x10'}
      - {series: 'florin_writes_refused{cluster="a",instance="n2"}', values: '0x25'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinWritesRefused
        exp_alerts: []
      - eval_time: 10m
        alertname: FlorinWritesRefused
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "a rejects writes: too many nodes have reached store_map_bytes or disk_reserve."
              runbook: "docs/monitoring/alerts.md#florinwritesrefused"
  - interval: 1m
    input_series:
      - {series: 'florin_disk_free_bytes{cluster="a",instance="n1"}', values: '9000x5 1000x10'}
      - {series: 'florin_disk_reserve_bytes{cluster="a",instance="n1"}', values: '256x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinDiskNearlyFull
        exp_alerts: []
      - eval_time: 10m
        alertname: FlorinDiskNearlyFull
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 has 1000 bytes of disk left."
              runbook: "docs/monitoring/alerts.md#florindisknearlyfull"
  - interval: 1m
    input_series:
      - {series: 'florin_disk_free_bytes{cluster="a",instance="n1"}', values: '9000x70 5100x70'}
      - {series: 'florin_disk_reserve_bytes{cluster="a",instance="n1"}', values: '256x140'}
      - {series: 'florin_store_bytes{cluster="a",instance="n1"}', values: '5000x140'}
      - {series: 'florin_peer_connected{cluster="a",instance="n1",peer="2"}', values: '1x140'}
    alert_rule_test:
      - eval_time: 70m
        alertname: FlorinNoRoomForSnapshot
        exp_alerts: []
      - eval_time: 135m
        alertname: FlorinNoRoomForSnapshot
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 has no room for a snapshot beside its store."
              runbook: "docs/monitoring/alerts.md#florinnoroomforsnapshot"
  - interval: 1m
    input_series:
      - {series: 'florin_store_full{cluster="a",instance="n1"}', values: '0x5 1x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinStoreFull
        exp_alerts: []
      - eval_time: 10m
        alertname: FlorinStoreFull
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "The store of n1 has reached store_map_bytes."
              runbook: "docs/monitoring/alerts.md#florinstorefull"
  - interval: 1m
    input_series:
      - {series: 'florin_store_damaged{cluster="a",instance="n1"}', values: '0x5 1x100'}
      - {series: 'florin_scrub_late{cluster="a",instance="n1"}', values: '0x5 1x100'}
      - {series: 'florin_scrub_late{cluster="a",instance="n2"}', values: '0x5 1x100'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinStoreDamaged
        exp_alerts: []
      - eval_time: 10m
        alertname: FlorinStoreDamaged
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "The scrub found damage in the store of n1."
              runbook: "docs/monitoring/alerts.md#florinstoredamaged"
      - eval_time: 30m
        alertname: FlorinScrubLate
        exp_alerts: []
      - eval_time: 90m
        alertname: FlorinScrubLate
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n2"}
            exp_annotations:
              summary: "The scrub of n2 has not ended within twice scrub_interval."
              runbook: "docs/monitoring/alerts.md#florinscrublate"
  - interval: 1m
    input_series:
      - {series: 'florin_id_filter_full{cluster="a",instance="n1"}', values: '0 1'}
      - {series: 'florin_id_filter_full{cluster="a",instance="n2"}', values: '0 0'}
    alert_rule_test:
      - eval_time: 0m
        alertname: FlorinMemoryShort
        exp_alerts: []
      - eval_time: 1m
        alertname: FlorinMemoryShort
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 has no memory for a larger filter of ids."
              runbook: "docs/monitoring/alerts.md#florinmemoryshort"
  - interval: 1m
    input_series:
      - {series: 'florin_books_unverified{cluster="a",instance="n1"}', values: '1x20'}
      - {series: 'florin_books_wrong{cluster="a",instance="n1"}', values: '0x5 1x15'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinBooksWrong
        exp_alerts: []
      - eval_time: 5m
        alertname: FlorinBooksUnverified
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "The books of n1 are not verified yet."
              runbook: "docs/monitoring/alerts.md#florinbooksunverified"
      - eval_time: 10m
        alertname: FlorinBooksUnverified
        exp_alerts: []
      - eval_time: 10m
        alertname: FlorinBooksWrong
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "The books of n1 do not verify."
              runbook: "docs/monitoring/alerts.md#florinbookswrong"
  - interval: 1m
    input_series:
      - {series: 'florin_store_bytes{cluster="a",instance="n1"}', values: '700x5 800x10'}
      - {series: 'florin_store_limit_bytes{cluster="a",instance="n1"}', values: '1000x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinStoreNearlyFull
        exp_alerts: []
      - eval_time: 10m
        alertname: FlorinStoreNearlyFull
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "The store of n1 is above 75% of store_map_bytes."
              runbook: "docs/monitoring/alerts.md#florinstorenearlyfull"
  - interval: 1m
    input_series:
      - {series: 'florin_http_requests_total{cluster="a",instance="n1",status="401"}', values: '0+600x40'}
    alert_rule_test:
      - eval_time: 15m
        alertname: FlorinCredentialsRefused
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a"}
            exp_annotations:
              summary: "Many requests to a fail authentication."
              runbook: "docs/monitoring/alerts.md#florincredentialsrefused"
  - interval: 1m
    input_series:
      - {series: 'florin_http_requests_total{cluster="a",instance="n1",status="401"}', values: '0+6x40'}
    alert_rule_test:
      - eval_time: 15m
        alertname: FlorinCredentialsRefused
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_https_certificate_end_seconds{cluster="a",instance="n1"}', values: '1209000x40'}
      - {series: 'florin_https_certificate_end_seconds{cluster="a",instance="n2"}', values: '1300000x40'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinCertificateEnds
        exp_alerts: []
      - eval_time: 15m
        alertname: FlorinCertificateEnds
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "A certificate of n1 expires in less than 14 days."
              runbook: "docs/monitoring/alerts.md#florincertificateends"
  - interval: 1m
    input_series:
      - {series: 'florin_https_certificate_end_seconds{cluster="a",instance="n1"}', values: '9000000x40'}
      - {series: 'florin_peer_certificate_end_seconds{cluster="a",instance="n1"}', values: '1209000x40'}
      - {series: 'florin_peer_certificate_end_seconds{cluster="a",instance="n2"}', values: '1300000x40'}
    alert_rule_test:
      - eval_time: 15m
        alertname: FlorinCertificateEnds
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "A certificate of n1 expires in less than 14 days."
              runbook: "docs/monitoring/alerts.md#florincertificateends"
  - interval: 1m
    input_series:
      - {series: 'florin_cluster_phase{cluster="a",instance="n1"}', values: '1x10 2x10 0x5'}
    alert_rule_test:
      - eval_time: 20m
        alertname: FlorinNotOpen
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 has not been opened since a restore."
              runbook: "docs/monitoring/alerts.md#florinnotopen"
      - eval_time: 25m
        alertname: FlorinNotOpen
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_clock_step_pending{cluster="a",instance="n1"}', values: '0x5 1x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinClockStep
        exp_alerts: []
      - eval_time: 10m
        alertname: FlorinClockStep
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "The clock of n1 stepped forward; ledger time is not following it."
              runbook: "docs/monitoring/alerts.md#florinclockstep"
  - interval: 1m
    input_series:
      - {series: 'florin_clock_skew_seconds{cluster="a",instance="n1"}', values: '2x5 2592000x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: FlorinClockSkew
        exp_alerts: []
      - eval_time: 10m
        alertname: FlorinClockSkew
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "Ledger time and the clock of n1 differ by over a minute."
              runbook: "docs/monitoring/alerts.md#florinclockskew"
  - interval: 1m
    input_series:
      - {series: 'florin_reports_failing{cluster="a",instance="n1"}', values: '0x5 1x10'}
      - {series: 'florin_reports_failing{cluster="a",instance="n2"}', values: '0x5 1x3 0x6'}
    alert_rule_test:
      - eval_time: 9m
        alertname: FlorinReportsFailing
        exp_alerts: []
      - eval_time: 15m
        alertname: FlorinReportsFailing
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 cannot serve reports."
              runbook: "docs/monitoring/alerts.md#florinreportsfailing"
  # The archiver moves from n1 to n2, and later dies together with n2.
  - interval: 1m
    input_series:
      - {series: 'florin_leader{cluster="a",instance="n1"}', values: '1x30'}
      - {series: 'florin_archive_timestamp_seconds{cluster="a",instance="n1"}', values: '0+60x5 300x24'}
      - {series: 'florin_archive_timestamp_seconds{cluster="a",instance="n2"}', values: '0x5 360+60x9 stale'}
    alert_rule_test:
      - eval_time: 15m
        alertname: FlorinArchiveLagging
        exp_alerts: []
      - eval_time: 25m
        alertname: FlorinArchiveLagging
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "The archive of a is 10m 0s behind."
              runbook: "docs/monitoring/alerts.md#florinarchivelagging"
  # A publisher that stops after ten minutes.
  - interval: 1m
    input_series:
      - {series: 'florin_publish_timestamp_seconds{publisher="crm",shard="home"}', values: '0+60x10 600x10'}
    alert_rule_test:
      - eval_time: 12m
        alertname: FlorinPublisherLagging
        exp_alerts: []
      - eval_time: 20m
        alertname: FlorinPublisherLagging
        exp_alerts:
          - exp_labels: {severity: "page", publisher: "crm", shard: "home"}
            exp_annotations:
              summary: "The publisher crm is 10m 0s behind on shard home."
              runbook: "docs/monitoring/alerts.md#florinpublisherlagging"
  # A cluster that was never archived.
  - interval: 1m
    input_series:
      - {series: 'florin_leader{cluster="a",instance="n1"}', values: '1x10'}
      - {series: 'florin_archive_timestamp_seconds{cluster="a",instance="n1"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinArchiveLagging
        exp_alerts: []
  # The test's clock starts at 0, so the past is negative. The node with the latest backup is lost.
  - interval: 5m
    input_series:
      - {series: 'florin_backup_timestamp_seconds{cluster="a",instance="n1"}', values: '-88200 stale'}
      - {series: 'florin_backup_timestamp_seconds{cluster="a",instance="n2"}', values: '-900000x24'}
    alert_rule_test:
      - eval_time: 80m
        alertname: FlorinNoRecentBackup
        exp_alerts: []
      - eval_time: 100m
        alertname: FlorinNoRecentBackup
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a"}
            exp_annotations:
              summary: "a has been neither backed up nor archived for over a day."
              runbook: "docs/monitoring/alerts.md#florinnorecentbackup"
  # A current archive needs no daily backup.
  - interval: 5m
    input_series:
      - {series: 'florin_backup_timestamp_seconds{cluster="a",instance="n1"}', values: '-900000x24'}
      - {series: 'florin_archive_timestamp_seconds{cluster="a",instance="n1"}', values: '0+300x24'}
    alert_rule_test:
      - eval_time: 70m
        alertname: FlorinNoRecentBackup
        exp_alerts: []
  - interval: 1m
    input_series:
      - {series: 'florin_shard_up{cluster="a",instance="n1",remote_shard="s2"}', values: '1x4 0x9 1x10'}
      - {series: 'florin_shard_endpoints_failing{cluster="a",instance="n1",remote_shard="s2",cause="unreachable"}', values: '0x4 3x9 0x10'}
      - {series: 'florin_shard_up{cluster="a",instance="n1",remote_shard="s3"}', values: '1x4 0x9 1x10'}
      - {series: 'florin_shard_endpoints_failing{cluster="a",instance="n1",remote_shard="s3",cause="secret_box"}', values: '0x4 3x9 0x10'}
      - {series: 'florin_shard_up{cluster="a",instance="n1",remote_shard="s4"}', values: '1x4 0x9 1x10'}
      - {series: 'florin_shard_endpoints_failing{cluster="a",instance="n1",remote_shard="s4",cause="clock_skew"}', values: '0x4 3x9 0x10'}
      - {series: 'florin_shard_endpoints_failing{cluster="a",instance="n1",remote_shard="s2",cause="clock_skew"}', values: '0x25'}
      - {series: 'florin_shard_up{cluster="a",instance="n1",remote_shard="s5"}', values: '1x25'}
      - {series: 'florin_shard_endpoints_failing{cluster="a",instance="n1",remote_shard="s5",cause="unreachable"}', values: '0x4 1x20'}
      - {series: 'florin_secrets_undecryptable{cluster="a",instance="n1"}', values: '0x4 2x9 0x10'}
      - {series: 'florin_shard_replaced{cluster="a",instance="n1"}', values: '0x4 1x20'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinShardReplaced
        exp_alerts: []
      - eval_time: 6m
        alertname: FlorinShardReplaced
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "a still runs, although another cluster has replaced it."
              runbook: "docs/monitoring/alerts.md#florinshardreplaced"
      - eval_time: 5m
        alertname: FlorinShardDown
        exp_alerts: []
      - eval_time: 7m
        alertname: FlorinShardDown
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", remote_shard: "s2", cause: "unreachable"}
            exp_annotations:
              summary: "Nodes of a cannot use shard s2: unreachable."
              runbook: "docs/monitoring/alerts.md#florinsharddown"
          - exp_labels: {severity: "page", cluster: "a", remote_shard: "s3", cause: "secret_box"}
            exp_annotations:
              summary: "Nodes of a cannot use shard s3: secret_box."
              runbook: "docs/monitoring/alerts.md#florinsharddown"
          - exp_labels: {severity: "page", cluster: "a", remote_shard: "s4", cause: "clock_skew"}
            exp_annotations:
              summary: "Nodes of a cannot use shard s4: clock_skew."
              runbook: "docs/monitoring/alerts.md#florinsharddown"
      - eval_time: 16m
        alertname: FlorinShardDown
        exp_alerts: []
      - eval_time: 12m
        alertname: FlorinShardEndpointFailing
        exp_alerts: []
      - eval_time: 16m
        alertname: FlorinShardEndpointFailing
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", remote_shard: "s5", cause: "unreachable"}
            exp_annotations:
              summary: "An endpoint of shard s5 fails for a: unreachable."
              runbook: "docs/monitoring/alerts.md#florinshardendpointfailing"
      - eval_time: 7m
        alertname: FlorinSecretsUndecryptable
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a", instance: "n1"}
            exp_annotations:
              summary: "n1 cannot decrypt stored secrets; signed and dialect requests fail."
              runbook: "docs/monitoring/alerts.md#florinsecretsundecryptable"
      - eval_time: 16m
        alertname: FlorinSecretsUndecryptable
        exp_alerts: []
  # Cluster a keeps an event from the first minute on, and b none.
  - interval: 1m
    input_series:
      - {series: 'florin_kept_event_oldest_timestamp_seconds{cluster="a"}', values: '0 60+0x20'}
      - {series: 'florin_kept_event_oldest_timestamp_seconds{cluster="b"}', values: '0+0x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: FlorinKeptEventWaiting
        exp_alerts: []
      - eval_time: 20m
        alertname: FlorinKeptEventWaiting
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a"}
            exp_annotations:
              summary: "A gateway's event has waited for over 15 minutes in a."
              runbook: "docs/monitoring/alerts.md#florinkepteventwaiting"
  # Most launches of provider p fail, and a few of q.
  - interval: 1m
    input_series:
      - {series: 'florin_provider_calls_total{cluster="a",provider="p",call="launch",result="ok"}', values: '0+1x20'}
      - {series: 'florin_provider_calls_total{cluster="a",provider="p",call="launch",result="failed"}', values: '0+9x20'}
      - {series: 'florin_provider_calls_total{cluster="a",provider="q",call="launch",result="ok"}', values: '0+9x20'}
      - {series: 'florin_provider_calls_total{cluster="a",provider="q",call="launch",result="failed"}', values: '0+1x20'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinProviderCallsFailing
        exp_alerts: []
      - eval_time: 20m
        alertname: FlorinProviderCallsFailing
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a", provider: "p", call: "launch"}
            exp_annotations:
              summary: "Most launch calls to p fail."
              runbook: "docs/monitoring/alerts.md#florinprovidercallsfailing"
  # Uploads have never worked in cluster a, and do in b.
  - interval: 5m
    input_series:
      - {series: 'florin_http_requests_total{route="/v1/log",cluster="a",instance="n1"}', values: '0+150x16'}
      - {series: 'florin_http_requests_total{route="/v1/log",cluster="b",instance="n1"}', values: '0+150x16'}
      - {series: 'florin_archive_timestamp_seconds{cluster="a",instance="n1"}', values: '0x16'}
      - {series: 'florin_archive_timestamp_seconds{cluster="b",instance="n1"}', values: '0+300x16'}
    alert_rule_test:
      - eval_time: 30m
        alertname: FlorinArchiveEmpty
        exp_alerts: []
      - eval_time: 75m
        alertname: FlorinArchiveEmpty
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a"}
            exp_annotations:
              summary: "An archiver reads from a, but has stored no restorable point."
              runbook: "docs/monitoring/alerts.md#florinarchiveempty"
  # A route's first 500, and the first after a restart.
  - interval: 1m
    input_series:
      - {series: 'florin_up{job="florin",cluster="a",instance="n1"}', values: '1x30'}
      - {series: 'process_start_time_seconds{job="florin",cluster="a",instance="n1"}', values: '-9000x19 1190x10'}
      - {series: 'florin_http_requests_total{job="florin",cluster="a",instance="n1",route="/v1/bets",status="500"}', values: '_x7 1x23'}
    alert_rule_test:
      - eval_time: 6m
        alertname: FlorinInternalErrors
        exp_alerts: []
      - eval_time: 8m
        alertname: FlorinInternalErrors
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "a returned an internal error (500)."
              runbook: "docs/monitoring/alerts.md#florininternalerrors"
      - eval_time: 15m
        alertname: FlorinInternalErrors
        exp_alerts: []
      - eval_time: 21m
        alertname: FlorinInternalErrors
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "a returned an internal error (500)."
              runbook: "docs/monitoring/alerts.md#florininternalerrors"
  # A new Prometheus finds an old 500.
  - interval: 1m
    input_series:
      - {series: 'florin_up{job="florin",cluster="a",instance="n1"}', values: '1x3'}
      - {series: 'process_start_time_seconds{job="florin",cluster="a",instance="n1"}', values: '-9000x3'}
      - {series: 'florin_http_requests_total{job="florin",cluster="a",instance="n1",route="/v1/bets",status="500"}', values: '1x3'}
    alert_rule_test:
      - eval_time: 2m
        alertname: FlorinInternalErrors
        exp_alerts: []
  # A dialect asks for retries, and later meets a bug.
  - interval: 1m
    input_series:
      - {series: 'florin_http_requests_total{job="florin",cluster="a",instance="n1",route="/p/{provider}/{route...}",status="500"}', values: '0+9x9'}
      - {series: 'florin_internal_errors_total{job="florin",cluster="a",instance="n1"}', values: '0x5 1x3'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinInternalErrors
        exp_alerts: []
      - eval_time: 7m
        alertname: FlorinInternalErrors
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "a returned an internal error (500)."
              runbook: "docs/monitoring/alerts.md#florininternalerrors"
  # The first 504s come all at once.
  - interval: 1m
    input_series:
      - {series: 'florin_up{job="florin",cluster="a",instance="n1"}', values: '1x12'}
      - {series: 'florin_http_requests_total{job="florin",cluster="a",instance="n1",route="/v1/bets",status="504"}', values: '_x7 90x5'}
    alert_rule_test:
      - eval_time: 10m
        alertname: FlorinOutcomesUnknown
        exp_alerts:
          - exp_labels: {severity: "page", cluster: "a"}
            exp_annotations:
              summary: "a returns 504 (outcome unknown); clients must retry."
              runbook: "docs/monitoring/alerts.md#florinoutcomesunknown"
  # A sign-on fails, and one succeeds eight minutes later.
  - interval: 1m
    input_series:
      - {series: 'florin_http_requests_total{job="florin",cluster="a",instance="n1",route="/v1/sso/start",status="502"}', values: '0 1x16'}
      - {series: 'florin_http_requests_total{job="florin",cluster="a",instance="n1",route="/v1/sso/finish",status="201"}', values: '0x8 1x8'}
    alert_rule_test:
      - eval_time: 8m
        alertname: FlorinSignOnFailing
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a"}
            exp_annotations:
              summary: "Staff cannot sign on to a, because the identity provider fails."
              runbook: "docs/monitoring/alerts.md#florinsignonfailing"
      - eval_time: 10m
        alertname: FlorinSignOnFailing
        exp_alerts: []
      - eval_time: 17m
        alertname: FlorinSignOnFailing
        exp_alerts: []
  # A sign-on fails, and the next attempt succeeds.
  - interval: 1m
    input_series:
      - {series: 'florin_http_requests_total{job="florin",cluster="a",instance="n1",route="/v1/sso/start",status="502"}', values: '0 1x16'}
      - {series: 'florin_http_requests_total{job="florin",cluster="a",instance="n1",route="/v1/sso/finish",status="201"}', values: '0 0 1x15'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertname="FlorinSignOnFailing",alertstate="firing"}[17m])', eval_time: 17m, exp_samples: []}
  # An exporter's host dies.
  - interval: 1m
    input_series:
      - {series: 'florin_export_timestamp_seconds{job="node",instance="h1",export="dwh",shard="home"}', values: '0+60x2 stale'}
      - {series: 'up{job="node",instance="h1"}', values: '1x2 0x12'}
    alert_rule_test:
      - eval_time: 7m
        alertname: FlorinExportLagging
        exp_alerts: []
      - eval_time: 12m
        alertname: FlorinExportLagging
        exp_alerts:
          - exp_labels: {severity: "warn", export: "dwh", shard: "home"}
            exp_annotations:
              summary: "The export dwh is over five minutes behind on shard home."
              runbook: "docs/monitoring/alerts.md#florinexportlagging"
  # One of two members is scraped, and one of two shards.
  - interval: 1m
    input_series:
      - {series: 'up{job="florin",cluster="a",instance="n1"}', values: '1x7'}
      - {series: 'florin_members{job="florin",cluster="a",instance="n1"}', values: '2x7'}
      - {series: 'florin_shard_up{job="florin",cluster="a",instance="n1",remote_shard="s2"}', values: '1x7'}
    alert_rule_test:
      - eval_time: 4m
        alertname: FlorinUnwatched
        exp_alerts: []
      - eval_time: 6m
        alertname: FlorinUnwatched
        exp_alerts:
          - exp_labels: {severity: "warn", cluster: "a"}
            exp_annotations:
              summary: "Prometheus has no target for a node of a."
              runbook: "docs/monitoring/alerts.md#florinunwatched"
          - exp_labels: {severity: "warn", remote_shard: "s2"}
            exp_annotations:
              summary: "Prometheus has no target for shard s2."
              runbook: "docs/monitoring/alerts.md#florinunwatched"
  # The reports of n1 stand still, and those of n2 trail by a minute.
  - interval: 1m
    input_series:
      - {series: 'florin_reports_seq{instance="n1"}', values: '0x20'}
      - {series: 'florin_applied_seq{instance="n1"}', values: '9+9x20'}
      - {series: 'florin_reports_seq{instance="n2"}', values: '0+9x20'}
      - {series: 'florin_applied_seq{instance="n2"}', values: '9+9x20'}
    alert_rule_test:
      - eval_time: 14m
        alertname: FlorinReportsLagging
        exp_alerts: []
      - eval_time: 16m
        alertname: FlorinReportsLagging
        exp_alerts:
          - exp_labels: {severity: "warn", instance: "n1"}
            exp_annotations:
              summary: "The reports of n1 are over five minutes behind the ledger."
              runbook: "docs/monitoring/alerts.md#florinreportslagging"
  # From minute 20, the players of p1 are refused, and those of p3 for four minutes. p4 has never booked.
  - interval: 1m
    input_series:
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+5x32'}
      - {series: 'florin_bookings_total{principal="p3",role="provider",flow="bet"}', values: '0+5x32'}
      - {series: 'florin_principal_failing{principal="p1",role="provider",sign="players"}', values: '_x20 1x12'}
      - {series: 'florin_principal_failing{principal="p3",role="provider",sign="players"}', values: '_x20 1x3 stale'}
      - {series: 'florin_principal_failing{principal="p4",role="provider",sign="players"}', values: '_x20 1x12'}
    alert_rule_test:
      - eval_time: 24m
        alertname: FlorinPrincipalRefused
        exp_alerts: []
      - eval_time: 32m
        alertname: FlorinPrincipalRefused
        exp_alerts:
          - exp_labels: {severity: "page", role: "provider", principal: "p1"}
            exp_annotations:
              summary: "Transactions of many players of the provider p1 are refused or rolled back."
              runbook: "docs/monitoring/alerts.md#florinprincipalrefused"
          - exp_labels: {severity: "warn", role: "provider", principal: "p4"}
            exp_annotations:
              summary: "Requests in the name of the provider p4 keep failing."
              runbook: "docs/monitoring/alerts.md#florinprincipalrefused"
  # Two deployments have a provider p1 and a provider p2. Only a's p1 stops, in minute 20.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{deployment="a",instance="n1"}', values: '0x32'}
      - {series: 'florin_build_info{deployment="a",instance="n1"}', values: '1x32'}
      - {series: 'florin_principals_failing{deployment="b",instance="n1"}', values: '0x32'}
      - {series: 'florin_build_info{deployment="b",instance="n1"}', values: '1x32'}
      - {series: 'florin_bookings_total{deployment="a",principal="p1",role="provider",flow="bet"}', values: '0+300x20 6000x12'}
      - {series: 'florin_bookings_total{deployment="a",principal="p2",role="provider",flow="bet"}', values: '0+300x33'}
      - {series: 'florin_bookings_total{deployment="b",principal="p1",role="provider",flow="bet"}', values: '0+300x33'}
    alert_rule_test:
      - eval_time: 24m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
      - eval_time: 32m
        alertname: FlorinPrincipalStopped
        exp_alerts:
          - exp_labels: {severity: "page", deployment: "a", role: "provider", principal: "p1"}
            exp_annotations:
              summary: "The provider p1 has stopped booking."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
  # Two providers of 600 bets in five minutes stop together.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x32'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x32'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+120x20 2400x12'}
      - {series: 'florin_bookings_total{principal="p2",role="provider",flow="bet"}', values: '0+120x20 2400x12'}
    alert_rule_test:
      - eval_time: 32m
        alertname: FlorinPrincipalStopped
        exp_alerts:
          - exp_labels: {severity: "page", role: "provider"}
            exp_annotations:
              summary: "All providers have stopped booking."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
  # An operator disables the only provider.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x36'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x36'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+300x20 6000x16'}
      - {series: 'florin_principal_disabled{principal="p1",role="provider"}', values: '_x20 1x16'}
    alert_rule_test:
      - eval_time: 32m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
      - eval_time: 36m
        alertname: FlorinPrincipalStopped
        exp_alerts:
          - exp_labels: {severity: "warn", role: "provider", principal: "p1", flow: "bet"}
            exp_annotations:
              summary: "The provider p1 has stopped booking: bet."
              runbook: "docs/monitoring/alerts.md#florinprincipalstopped"
  # A node that counts no bookings has taken over the traffic.
  - interval: 1m
    input_series:
      - {series: 'florin_principals_failing{instance="n1"}', values: '0x36'}
      - {series: 'florin_build_info{instance="n1"}', values: '1x36'}
      - {series: 'florin_build_info{instance="n2"}', values: '_x20 1x16'}
      - {series: 'florin_bookings_total{principal="p1",role="provider",flow="bet"}', values: '0+300x20 6000x16'}
    alert_rule_test:
      - eval_time: 36m
        alertname: FlorinPrincipalStopped
        exp_alerts: []
