{{- $florin := include "florin.name" . -}}
{{- range $shard, $nodes := .Values.shards }}
{{- $name := printf "%s-%s" $florin $shard }}
{{- $labels := printf "{%s, app.kubernetes.io/component: node, cluster: %s}" (include "florin.labels" $) $name }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: {{ $name }}}
spec: {maxUnavailable: 1, selector: {matchLabels: {{ $labels }}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ $name }}}
spec:
  replicas: {{ $nodes }}
  serviceName: {{ $florin }}-nodes
  podManagementPolicy: Parallel
  # RollingUpdate ignores the disruption budget, and would delete a pod while another is down.
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {{ $labels }}}
  volumeClaimTemplates: {{- include "florin.claim" $.Values.storage | nindent 4 }}
  template:
    metadata: {labels: {{ $labels }}, annotations: {{ $.Values.podAnnotations | default dict | toJson }}}
    spec:
      {{- include "florin.pod" $ | nindent 6 }}
      terminationGracePeriodSeconds: 60
      {{- with $.Values.antiAffinity }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: {{ . }}, labelSelector: {matchLabels: {{ $labels }}}}]
      {{- end }}
      containers:
        - name: florind
          {{- include "florin.container" $ | nindent 10 }}
          command: [bash, /etc/florin/chart/node.sh, run]
          env: {{- list (dict "SERVICE" (print $florin "-nodes") "TMPDIR" "/var/lib/florin") $.Values.env | include "florin.env" | trim | nindent 12 }}
          ports: [{name: https, containerPort: 8443}, {name: peer, containerPort: 7001}]
          resources: {{ toJson $.Values.resources }}
          # Until a new shard has joined the home shard, it is a separate ledger and must get no requests.
          startupProbe: {exec: {command: [bash, -c, "[[ -e id && ! -e founding ]]"]},
            periodSeconds: 3, timeoutSeconds: 3, failureThreshold: 2147483647}
          {{- with $.Values.watchdogSeconds }}
          # florind touches the file every second, and has none while it starts or stops.
          # The probe is not in node.sh, because a rollback replaces that file in running pods.
          livenessProbe:
            exec:
              command:
                - bash
                - -c
                - |
                  beat=/dev/shm/heartbeat
                  [[ ! -e $beat || $beat -nt $beat.seen ]] || { echo "the main loop of florind hangs" >&2 && exit 1; }
                  touch $beat.seen
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: {{ div (add . 9) 10 }}
            terminationGracePeriodSeconds: 10
          {{- end }}
          # The disruption budget counts ready pods, so only a voter that has caught up is ready.
          readinessProbe: {httpGet: {path: "/readyz?voter=true", port: https, scheme: HTTPS}, periodSeconds: 3, timeoutSeconds: 3}
          # The Service needs a moment to stop sending connections here.
          lifecycle: {preStop: {exec: {command: [sleep, "2"]}}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/florin}
            - {name: tmp, mountPath: /tmp}
            {{- range list "chart" "keys" "tls" "extra" }}
            - {name: {{ . }}, mountPath: /etc/florin/{{ . }}}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: chart, configMap: {name: {{ $florin }}}}
        - {name: keys, secret: {secretName: {{ $florin }}-keys, defaultMode: 0440}}
        - {name: extra, projected: {defaultMode: 0440, sources: [{{ with $.Values.secret }}{secret: {name: {{ quote . }}}}{{ end }}]}}
        - name: tls
          projected:
            defaultMode: 0440
            sources:
              - secret: {name: {{ $name }}-tls}
              {{- if $.Values.tls.issuerRef }}
              - secret: {name: {{ $name }}-node-1, items: [{key: ca.crt, path: peer-ca.crt}]}
              {{- range seq (int $.Values.tls.nodeIds) | splitList " " }}
              - secret: {name: {{ $name }}-node-{{ . }}, items: [{key: tls.crt, path: node-{{ . }}.crt}, {key: tls.key, path: node-{{ . }}.key}]}
              {{- end }}
              {{- end }}
{{- end }}
