# docs/operate/kubernetes.md has the procedures that change these values.

# The number of nodes that store replicas. Lowering it with `helm upgrade` decommissions the surplus
# nodes first. The replication factor is `config.replication_factor`.
replicas: 3

# The number of search nodes. Their Service has the suffix `-search`.
searchReplicas: 0
# Search nodes share all other values with the replicas.
search:
  # Overrides keys of `config`, such as `max_staleness: 1s` or `mirror: [shop-*]`.
  config: {}
  # Replaces `resources`, unless it is empty.
  resources: {}
  service:
    type: ClusterIP
    port: 8000
    externalTrafficPolicy: ""
    sessionAffinity: ""
    annotations: {}

image:
  # Required: where you pushed the image that you built.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# Settings of trifectad.toml(5), such as `log_format: json` or `allow_origins: [https://shop.example]`.
# The chart sets addresses, paths, `role` and `drain_wait` itself.
config: {}

auth:
  enabled: true
  # A Secret with the key `token`, and optionally `read-token`, `peer-token`, `search-key`,
  # `scoped-tokens` and `revoked-keys`. Without it, the chart generates a Secret with all six.
  existingSecret: ""

tls:
  # A Secret with the keys `tls.crt`, `tls.key` and `ca.crt`. Setting it enables TLS.
  existingSecret: ""

# Kubernetes does not allow these to change after installation.
persistence:
  size: 10Gi
  # The default is the cluster's default class.
  storageClass: ""

resources:
  # Kubernetes takes the memory limit as the request.
  requests: {cpu: 250m}
  limits: {memory: 1Gi}

service:
  type: ClusterIP
  port: 8000
  # For a NodePort or LoadBalancer. `Local` keeps the visitors' addresses, which rate limits and
  # clicks need.
  externalTrafficPolicy: ""
  # `ClientIP` sends all searches of a visitor to one node, which a query log needs.
  sessionAffinity: ""
  annotations: {}

# How long a stopping node keeps serving, so that Services can stop sending it requests.
drainWaitSeconds: 5
# How long a restarted node must be ready before a rolling update stops the next one. Kubernetes
# before 1.34 ignores this field here, so the chart instead delays each pod's readiness, and its
# traffic, by about that long.
minReadySeconds: 10

scaleDown:
  # How long to wait for a healthy cluster before refusing to scale down.
  healthWaitSeconds: 60
  # Reject `kubectl scale` and edits that would remove nodes without decommissioning them. This
  # installs a ValidatingAdmissionPolicy, which requires cluster-wide permissions.
  guard: true

podDisruptionBudget:
  enabled: true
  # How many pods may be down because of evictions.
  maxUnavailable: 1

# ScheduleAnyway makes the spread a preference, and DoNotSchedule a requirement.
spread:
  zones: ScheduleAnyway
  hosts: ScheduleAnyway

# Requires the Prometheus Operator. The job name fits the alerts in daemon/packaging/alerts.yml.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
  # A Secret with the key `read-token`, such as the chart's own. Without one, no metric names a collection.
  tokenSecret: ""

# On OpenShift, which assigns the IDs, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

clusterDomain: cluster.local
# Use "[::]" if pods have IPv6 addresses only.
listenAddress: 0.0.0.0
podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
