{{- $florin := include "florin.name" . -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,17}$" $florin) }}
{{- fail "the release name must be a DNS label of at most 18 characters, to fit in a member's address; or set fullnameOverride" }}
{{- end }}
{{- range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}
{{- if and (eq (dig "data" "foundedBy" "" .) $florin) (lt (get $.Values.shards .data.shard | int) (int .data.nodes)) }}
{{- fail (printf "shard %s has %s nodes: correct the value shards, or use florin-kube.sh remove" .data.shard .data.nodes) }}
{{- end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $florin }}}
data:
  layout: {{ pick .Values "shards" "tls" | merge (dict "endpoints" (include "florin.endpoints" .) "names" (include "florin.names" .)) | toJson | quote }}
  subchart: {{ contains "/charts/" .Template.BasePath | ternary "yes" "" | quote }}
  node.sh: {{ .Files.Get "node.sh" | quote }}
  florin.conf: |
    data_dir = /var/lib/florin/data
    peer_listen = 0.0.0.0:7001
    http_listen = 127.0.0.1:8081
    https_listen = 0.0.0.0:8443
    https_certificate_file = /etc/florin/tls/tls.crt
    https_key_file = /etc/florin/tls/tls.key
    peer_authority_file = /etc/florin/tls/peer-ca.crt
    cluster_secret_file = /etc/florin/keys/cluster.key
    secret_box_file = /etc/florin/keys/box.key
    operator_key_file = /etc/florin/keys/operator.key
    {{- range $key, $value := .Values.config }}
    {{- range kindIs "slice" $value | ternary $value (list $value) }}
    {{ $key }} = {{ if kindIs "bool" . }}{{ ternary "yes" "no" . }}{{ else if kindIs "string" . }}{{ . }}{{ else }}{{ int64 . }}{{ end }}
    {{- end }}
    {{- end }}
