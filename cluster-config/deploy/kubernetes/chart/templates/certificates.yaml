{{- $florin := include "florin.name" . -}}
{{- /* For each shard: the HTTPS certificate (id 0), and a peer certificate for each node id. */}}
{{- range $shard, $_ := and .Values.tls.issuerRef .Values.shards }}
{{- $cluster := printf "%s-%s" $florin $shard }}
{{- range $id := until (add1 $.Values.tls.nodeIds | int) }}
{{- $name := eq $id 0 | ternary "tls" (print "node-" $id) | print $cluster "-" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: {{ $name }}}
spec:
  secretName: {{ $name }}
  commonName: {{ $name }}
  issuerRef: {{ toJson $.Values.tls.issuerRef }}
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  {{- if $id }}
  uris: ["florin://{{ $cluster }}/node/{{ $id }}"]
  {{- else }}
  dnsNames: [{{ range until 5 }}{{ $cluster }}-{{ . }}.{{ $florin }}-nodes, {{ end }}{{ include "florin.names" $ | replace " " ", " }}]
  {{- end }}
{{- end }}
{{- end }}
