{{- if .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: {{ .Release.Name }}, labels: {{ toJson .Values.monitoring.labels }}}
spec:
  selector: {matchLabels: { {{- include "florin.labels" . }}, app.kubernetes.io/component: node}}
  jobLabel: app.kubernetes.io/name
  podTargetLabels: [cluster]
  podMetricsEndpoints:
    - port: https
      scheme: https
      interval: 5s
      tlsConfig: {serverName: {{ .Release.Name }}, ca: {secret: {name: {{ .Release.Name }}-home-tls, key: ca.crt}}}
      relabelings: [{sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}]
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: {{ .Release.Name }}, labels: {{ toJson .Values.monitoring.labels }}}
spec: {{- required "pass --set-file monitoring.rules=docs/monitoring/florin-alerts.yml" .Values.monitoring.rules | nindent 2 }}
{{- end }}
