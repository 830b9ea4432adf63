{{- $florin := include "florin.name" . -}}
{{- $nodes := printf "{%s, app.kubernetes.io/component: node}" (include "florin.labels" .) -}}
apiVersion: v1
kind: Service
metadata: {name: {{ $florin }}, annotations: {{ toJson .Values.service.annotations }}}
spec: {type: {{ .Values.service.type }}, selector: {{ $nodes }}, ports: [{name: https, port: 8443}]}
---
# Gives each pod a name. Nodes must find each other before they can be ready.
apiVersion: v1
kind: Service
metadata: {name: {{ $florin }}-nodes}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {{ $nodes }}, ports: [{name: peer, port: 7001}]}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: {{ $florin }}}
spec:
  podSelector: {matchLabels: {{ $nodes }}}
  ingress:
    - {ports: [{port: 7001}], from: [{podSelector: {matchLabels: {{ $nodes }}}}]}
    - ports: [{port: 8443}]
      from: [{podSelector: {matchLabels: { {{- include "florin.labels" . -}} }}}{{ range .Values.networkPolicy.clients }}, {{ toJson . }}{{ end }}]
{{- end }}
