{{- $florin := include "florin.name" . -}}
{{- $labels := printf "{%s, app.kubernetes.io/component: tools}" (include "florin.labels" .) -}}
# An idle pod without keys, in which florin-kube.sh runs florinctl.
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $florin }}-tools}
spec:
  selector: {matchLabels: {{ $labels }}}
  template:
    metadata: {labels: {{ $labels }}, annotations: {{ $.Values.podAnnotations | default dict | toJson }}}
    spec:
      {{- include "florin.pod" . | nindent 6 }}
      containers:
        - name: tools
          {{- include "florin.container" . | nindent 10 }}
          command: [bash, -c, "trap exit TERM; sleep infinity & wait"]
          env: {{- list (dict "TMPDIR" "/var/lib/florin") .Values.env | include "florin.env" | trim | nindent 12 }}
          # `helm upgrade --reuse-values` from 0.5.0 has no value `tools`.
          resources: {{ with .Values.tools }}{{ .resources | default dict | toJson }}{{ else }}{requests: {cpu: 10m, memory: 32Mi}}{{ end }}
          volumeMounts: [{name: data, mountPath: /var/lib/florin}]
      volumes: [{name: data, emptyDir: {}}]
