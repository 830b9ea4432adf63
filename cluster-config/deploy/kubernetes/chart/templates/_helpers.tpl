{{- define "florin.labels" -}}
app.kubernetes.io/name: florin, app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{/* The fields that every pod has, and then those of every container. */}}
{{- define "florin.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001,
  fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
{{- end }}

{{- define "florin.container" -}}
image: {{ required "set image to the one that you built from the Containerfile" .Values.image | quote }}
workingDir: /var/lib/florin
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}

{{- define "florin.claim" -}}
- metadata: {name: data}
  spec:
    accessModes: [ReadWriteOnce]
    resources: {requests: {storage: {{ .size }}}}
    {{ with .class }}storageClassName: {{ quote . }}{{ end }}
{{- end }}

{{- define "florin.endpoints" -}}
{{- $urls := list }}
{{- range $shard := concat (list "home") (keys .Values.shards | sortAlpha) | uniq }}
{{- range until (get $.Values.shards $shard | int) }}
{{- $urls = printf "https://%s-%s-%d.%[1]s-nodes:8443" $.Release.Name $shard . | append $urls }}
{{- end }}
{{- end }}
{{- join "," $urls }}
{{- end }}

{{/* The names in every HTTPS certificate, besides those of the shard's pods. */}}
{{- define "florin.names" -}}
{{- printf "%s %[1]s.%s %[1]s.%s.svc %[1]s.%s.svc.cluster.local" .Release.Name .Release.Namespace | append .Values.tls.names | join " " }}
{{- end }}
