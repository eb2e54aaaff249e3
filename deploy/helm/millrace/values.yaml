# docs/kubernetes.md is the manual. A name that is not in this file is refused.

# Required: the image that you have built from the Dockerfile, with its tag or digest.
image: ''
imagePullPolicy: IfNotPresent
# Names of Secrets.
imagePullSecrets: []
# The start of the names of all objects. Default: the name of the release, with -millrace if it lacks that word.
nameOverride: ''
# The label app.kubernetes.io/name, which must differ between the clusters of one release. It cannot change later.
# Default: nameOverride in a subchart with an alias, and otherwise millrace.
selectorName: ''
# For `condition: millrace.enabled` in a parent chart.
# enabled: true
clusterDomain: cluster.local
# As `millrace storage random-uuid` prints it. Default: derived from the namespace and the name.
clusterId: ''

# For new topics, also the internal ones and those of the registry and Connect.
replicationFactor: 3
# For all topics without their own min.insync.replicas. Each upgrade restores this value.
minInSyncReplicas: 2

# Settings of all brokers and controllers, such as `log.retention.hours: 72`.
config: {}

# Topics, schemas, quotas, users and ACLs for `millrace apply`, which runs after each installation and upgrade.
apply:
  # The cluster file: as a string from `--set-file apply.file=cluster.yaml`, or as a map.
  # file: { topics: [{ name: orders, partitions: 6 }] }
  # The contents of the schema files that it refers to, by their relative paths.
  files: {}

brokers:
  replicas: 3
  storage:
    size: 100Gi
    # Default: the default class of the cluster.
    className: ''
  # A label of the pod whose value is broker.rack, such as topology.kubernetes.io/zone.
  rackLabel: ''
  # Settings of these pods only. They win over `config` above.
  config: {}
  resources:
    requests: { cpu: '1', memory: 2Gi }
  # Here, and in controllers, registry, connect and console, you can also set these as in a pod: nodeSelector, tolerations, affinity,
  # topologySpreadConstraints, priorityClassName, serviceAccountName, podLabels, podAnnotations, env, volumes and volumeMounts.

controllers:
  # The number can grow, but not shrink.
  replicas: 3
  # false: the first brokers are also the controllers. true: the controllers have pods of their own.
  separate: false
  # Only separate controllers have config, storage (default: 10Gi), resources (default: 250m and 1Gi) and the options of a pod.

# Whether two brokers, or two controllers, may share a machine if no other is free (preferred) or never (required).
antiAffinity: preferred
# How long a pod that is told to stop waits until the cluster can do without it. It gets 120 s more to shut down, and cluster
# autoscalers kill a pod after 600 s in all.
safeStopTimeoutSeconds: 480
# Lets Kubernetes evict one broker and one separate controller at a time.
disruptionBudget: true

scaling:
  # Whether an upgrade moves replicas to new brokers. Brokers that are removed are always drained.
  balance: true
  # The limit of each broker for copying replicas.
  throttleBytesPerSecond: 52428800

tls:
  # A Secret with tls.crt, tls.key and ca.crt. It turns on TLS for all listeners.
  secret: ''
  # required: clients need a certificate from a CA in ca.crt.
  clientAuth: none

sasl:
  # A Secret with the key `password`, with which the nodes authenticate to each other. It turns on authentication for all listeners.
  nodeSecret: ''
  # A Secret whose keys are the names of users, and whose values are their passwords.
  usersSecret: ''
  # For clients: SCRAM-SHA-512, SCRAM-SHA-256 or PLAIN.
  mechanism: SCRAM-SHA-512

acls:
  enabled: false
  # Names of users who may do everything.
  superUsers: []

external:
  # LoadBalancer or NodePort: a Service for each broker, and one for the first connection.
  type: ''
  # The name that a broker advertises, with {id} for its ID. For NodePort the default is the address of the pod's machine.
  host: ''
  # NodePort: the port for the first connection. Broker 0 has the next one, and so on.
  # nodePort: 31090
  # For the Services. {id} in a value is the ID of the broker, or `bootstrap`.
  annotations: {}
  # LoadBalancer: the networks that may connect.
  sourceRanges: []
  # Allows outside access with neither logins nor client certificates.
  allowAnonymous: false

registry:
  enabled: false
  replicas: 2
  # With SASL: its key in sasl.usersSecret.
  user: ''
  # With ACLs it must have authentication.method, which can be NONE.
  config: {}
  resources:
    requests: { cpu: 100m, memory: 256Mi }

connect:
  enabled: false
  replicas: 2
  # An image with your own connectors. Default: the image above.
  image: ''
  user: ''
  config: {}
  resources:
    requests: { cpu: 250m, memory: 512Mi }

console:
  enabled: false
  user: ''
  # At least one is required: a Secret with the key users.properties, and one with the key openid.properties.
  usersSecret: ''
  openidSecret: ''
  # The names under which browsers reach the console, besides localhost and the name of its Service.
  allowedHosts: []
  readOnly: false
  resources:
    requests: { cpu: 100m, memory: 256Mi }

# The Jobs that run before and after an upgrade. They take the options of a pod too.
jobs:
  resources:
    requests: { cpu: 100m, memory: 256Mi }

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
