# See docs/operating/kubernetes.md.

# Required: the image of cluster-config/deploy/container/Containerfile.
image: ""
imagePullSecrets: []
# The prefix of all names, in place of the release's name. Choose it before founding.
fullnameOverride: ""

# The number of nodes in each shard, usually 3 or 5. After founding, change it with florin-kube.sh.
shards: {home: 3}
# Settings of florin.conf, such as {http_threads: 512}. A list repeats its key.
config: {}
# A Secret of your own, which the nodes find in /etc/florin/extra, as for sso_file.
secret: ""
# Each node's volume. An empty class selects the default. To grow a volume later, edit its claim.
storage: {size: 100Gi, class: ""}
resources: {requests: {cpu: 1, memory: 2Gi}}
# A node whose main loop hangs for this long is restarted. 0 removes the liveness probe.
watchdogSeconds: 60
# No two nodes of a shard share a value of this label. "" allows a trial on one host.
antiAffinity: kubernetes.io/hostname
service: {type: ClusterIP, annotations: {}}

# For every pod. No pod calls the Kubernetes API, so the service account needs no role.
nodeSelector: {}
tolerations: []
podAnnotations: {}
priorityClassName: ""
serviceAccount: {create: false, name: "", annotations: {}}
# As in a container, such as [{name: TZ, value: UTC}]. An entry replaces the chart's variable of that
# name, and the `env` of the archiver or of a publisher replaces both.
env: []

# The pod in which florin-kube.sh runs florinctl.
tools: {resources: {requests: {cpu: 10m, memory: 32Mi}}}

tls:
  # Node ids up to this one get a certificate. Each replacement uses a new id, so never lower it.
  nodeIds: 16
  # Further DNS names for the HTTPS certificate.
  names: []
  # A cert-manager issuer of a private CA, such as {name: ca, kind: Issuer}, in place of florinctl pki.
  # Choose before founding: nodes with different CAs reject each other.
  issuerRef: {}

networkPolicy:
  enabled: true
  # The NetworkPolicy peers that may call the API, Prometheus included. By default, this namespace.
  clients: [{podSelector: {}}]

# args are options of `florinctl archive`. Its secret, in /etc/florin/extra, can hold rclone.conf.
archiver: {enabled: false, args: [], secret: "", env: [], storage: {size: 100Gi}, resources: {}}
# One entry for each receiver, with the same fields, and the options of `florinctl publish`:
#   crm: {secret: crm, args: [--webhook, "https://crm.example", --secret-file, /etc/florin/extra/secret]}
publishers: {}

# For the Prometheus Operator, which scrapes with the key in the Secret RELEASE-monitor.
# The text of a rule file in `rules` replaces the chart's alerts.yml.
monitoring: {enabled: false, labels: {}, rules: ""}
