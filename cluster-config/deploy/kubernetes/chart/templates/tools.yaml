{{- $labels := printf "{%s, app.kubernetes.io/component: tools}" (include "florin.labels" .) -}}
# An idle pod without keys, in which florin-kube.sh runs florinctl.
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }}-tools}
spec:
  selector: {matchLabels: {{ $labels }}}
  template:
    metadata: {labels: {{ $labels }}}
    spec:
      {{- include "florin.pod" . | nindent 6 }}
      containers:
        - name: tools
          {{- include "florin.container" . | nindent 10 }}
          command: [bash, -c, "trap exit TERM; sleep infinity & wait"]
          env: [{name: TMPDIR, value: /var/lib/florin}]
          resources: {requests: {cpu: 10m, memory: 32Mi}}
          volumeMounts: [{name: data, mountPath: /var/lib/florin}]
      volumes: [{name: data, emptyDir: {}}]
