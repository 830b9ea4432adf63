{{- $florin := include "florin.name" . -}}
{{- /* The archiver and the publishers. Each has its own key and volume. */}}
{{- $clients := dict "archive-log" .Values.archiver }}
{{- range $name, $client := .Values.publishers }}{{ $_ := set $clients (print "publish-" $name) $client }}{{ end }}
{{- range $name, $client := $clients }}
{{- if dig "enabled" true $client }}
{{- $command := splitList "-" $name | first }}
{{- $labels := printf "{%s, app.kubernetes.io/component: %s}" (include "florin.labels" $) $name }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ $florin }}-{{ $name }}}
spec:
  serviceName: {{ $florin }}-{{ $name }}
  podManagementPolicy: Parallel # so that an upgrade replaces a failing pod
  selector: {matchLabels: {{ $labels }}}
  volumeClaimTemplates: {{- include "florin.claim" (.storage | default (dict "size" "1Gi")) | nindent 4 }}
  template:
    metadata: {labels: {{ $labels }}, annotations: {{ $.Values.podAnnotations | default dict | toJson }}}
    spec:
      {{- include "florin.pod" $ | nindent 6 }}
      containers:
        - name: {{ $command }}
          {{- include "florin.container" $ | nindent 10 }}
          command: [florinctl, {{ $command }}, /var/lib/florin/{{ $command }}, --follow, --key-file, /etc/florin/extra/florin.key]
          args: {{ toJson .args }}
          {{- $env := dict "FLORIN_ENDPOINTS" (include "florin.endpoints" $) "FLORIN_CA" "/etc/florin/extra/florin-ca.crt" "RCLONE_CONFIG" "/etc/florin/extra/rclone.conf" "TMPDIR" "/var/lib/florin" "XDG_STATE_HOME" "/var/lib/florin/state" }}
          env: {{- list $env $.Values.env .env | include "florin.env" | trim | nindent 12 }}
          resources: {{ .resources | default dict | toJson }}
          volumeMounts: [{name: data, mountPath: /var/lib/florin}, {name: extra, mountPath: /etc/florin/extra}]
      volumes:
        - name: extra
          projected:
            defaultMode: 0440
            sources:
              - secret: {name: {{ $florin }}-keys, items: [{key: {{ $command }}.key, path: florin.key}]}
              - secret: {name: {{ $florin }}-home-tls, items: [{key: ca.crt, path: florin-ca.crt}]}
              {{ with .secret }}- secret: {name: {{ quote . }}}{{ end }}
{{- end }}
{{- end }}
