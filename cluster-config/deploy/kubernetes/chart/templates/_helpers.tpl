{{/* The prefix of every object's name, which florin-kube.sh takes in FLORIN_RELEASE. */}}
{{- define "florin.name" -}}
{{- .Values.fullnameOverride | default .Release.Name }}
{{- end }}

{{- define "florin.labels" -}}
app.kubernetes.io/name: florin, app.kubernetes.io/instance: {{ include "florin.name" . | quote }}
{{- end }}

{{/* `helm upgrade --reuse-values` may leave out any value that 0.5.0 lacks. */}}
{{- define "florin.account" -}}
{{- with .Values.serviceAccount }}{{ .name | default (and .create (include "florin.name" $)) | default "" }}{{ end }}
{{- end }}

{{/* The fields that every pod has, and then those of every container. */}}
{{- define "florin.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- with include "florin.account" . }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001,
  fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
{{- end }}

{{- define "florin.container" -}}
image: {{ required "set image to the one that you built from the Containerfile" .Values.image | quote }}
workingDir: /var/lib/florin
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}

{{/* Takes the chart's variables as a dict, and then lists from the values. Kubernetes lets the last
entry of a name win, but server-side apply rejects a repeated name, so only that entry is kept. */}}
{{- define "florin.env" -}}
{{- $all := list }}
{{- range $name, $value := first . }}{{ $all = dict "name" $name "value" $value | append $all }}{{ end }}
{{- range rest . }}{{ $all = concat $all (. | default list) }}{{ end }}
{{- $last := dict }}
{{- range $i, $entry := $all }}{{ $_ := set $last $entry.name $i }}{{ end }}
{{- range $i, $entry := $all }}
{{- if eq $i (get $last $entry.name) }}
- {{ toJson $entry }}
{{- end }}
{{- end }}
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
{{- $urls = printf "https://%s-%s-%d.%[1]s-nodes:8443" (include "florin.name" $) $shard . | append $urls }}
{{- end }}
{{- end }}
{{- join "," $urls }}
{{- end }}

{{/* The names in every HTTPS certificate, besides those of the shard's pods. */}}
{{- define "florin.names" -}}
{{- printf "%s %[1]s.%s %[1]s.%s.svc %[1]s.%s.svc.cluster.local" (include "florin.name" .) .Release.Namespace | append .Values.tls.names | join " " }}
{{- end }}
