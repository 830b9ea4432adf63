{{- $florin := include "florin.name" . -}}
{{- if .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: {{ $florin }}, labels: {{ toJson .Values.monitoring.labels }}}
spec:
  selector: {matchLabels: { {{- include "florin.labels" . }}, app.kubernetes.io/component: node}}
  jobLabel: app.kubernetes.io/name
  podTargetLabels: [cluster]
  podMetricsEndpoints:
    - port: https
      scheme: https
      interval: 5s
      tlsConfig: {serverName: {{ $florin }}, ca: {secret: {name: {{ $florin }}-home-tls, key: ca.crt}}}
      authorization: {credentials: {name: {{ $florin }}-monitor, key: monitor.key}}
      relabelings:
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        - {targetLabel: deployment, replacement: {{ quote $florin }}}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: {{ $florin }}, labels: {{ toJson .Values.monitoring.labels }}}
spec: {{- .Values.monitoring.rules | default (.Files.Get "alerts.yml") | nindent 2 }}
{{- end }}
