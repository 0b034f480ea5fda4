# See engine/docs/operations/kubernetes.md.

# An image with your state machine in /opt/app. The tag defaults to the chart's appVersion.
image:
  repository: synod
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The number of pods. After the first install, it does not change the members: use synod members.
replicas: 3

# Identifies the cluster to its nodes and clients. A restored cluster needs a new one.
clusterId: 1

# Whether an install runs synod bootstrap in a Job. Use this only for a disposable cluster: after
# the loss of all volumes, a reinstall, a rollback or Argo CD would silently create it again.
# Otherwise run the command once yourself: kubectl exec synod-0 -- synod bootstrap
bootstrap: false

# Makes the bootstrap create the cluster from an archive or a backup, instead of an empty one.
restore:
  # s3://BUCKET/PREFIX, or a directory or a file in /archive.
  from: ""
  # Further arguments of synod restore, such as [--to-time, "2026-12-26T17:30:00Z"].
  args: []
  # A Secret with environment variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  # Its keys are also files in /etc/synod-store, so AWS_CA_BUNDLE can name one of them.
  secret: ""
  # A claim to mount at /archive. All pods must be able to mount it at once.
  claim: ""

# Runs synod archive run in a Deployment, if "to" is set.
archiver:
  # s3://BUCKET/PREFIX, or a directory in /archive. Each cluster needs its own.
  to: ""
  # Further arguments, such as [--s3-path-style] or [--snapshot-interval, 6h].
  args: []
  # As for restore.
  secret: ""
  # A claim to mount at /archive. The chart does not create it, so it never deletes it.
  claim: ""
  env: []
  javaOptions: -Xmx512m
  resources:
    requests:
      cpu: 250m
      memory: 768Mi
    limits:
      memory: 768Mi

# Any node settings, such as {session.limit: 4096}. A change restarts the pods one by one.
# For production we recommend {warm.up: auto}. A pod then compiles its code before it votes, and
# takes up to a minute longer to become ready.
settings: {}

# Further arguments of synod node, such as [--application, com.example.Ledger].
args: []

# Further environment variables of the nodes, such as SYNOD_LOG_FORMAT.
env: []

# JVM options. The default collector is ZGC, which needs a heap of twice the live data.
# The limit on direct memory equals the heap unless it is set here.
javaOptions: -Xmx512m

# The memory limit must cover the heap, direct memory, about 256 MiB for the JVM, and /dev/shm.
# The node's thread keeps one core busy. A CPU limit would pause it, which causes elections.
resources:
  requests:
    cpu: "2"
    memory: 2560Mi
  limits:
    memory: 2560Mi

# The size of /dev/shm, which holds Aeron's buffers for the peers.
sharedMemory: 1Gi

# The volume of each pod. Kubernetes does not let an upgrade change these.
storage:
  size: 10Gi
  className: ""

# The Secret that secret.sh prints. It has a certificate for each pod and the operator's files.
# If empty, it has the name of the StatefulSet. The archiver's Secret has the suffix -archiver.
secret: ""

# The peers of a NetworkPolicy that may connect besides the nodes themselves. Clients and
# subscribers use TCP port 9000, and admins and Prometheus use TCP port 9001. By default, both are
# all pods in the same namespace.
networkPolicy:
  enabled: true
  clients:
    - podSelector: {}
  admins:
    - podSelector: {}

# "required" never puts two pods into one topologyKey domain, and "preferred" avoids it.
antiAffinity: required
topologyKey: kubernetes.io/hostname

# With OnDelete, an upgrade restarts no pod, and you delete them in your own order.
# Run "synod members ok-to-stop" in a pod before you delete it.
updateStrategy: RollingUpdate

# The cluster's DNS domain.
clusterDomain: cluster.local

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise the kubelet opens every data file to the group at every start.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
