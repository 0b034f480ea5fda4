# See engine/doc/operations/kubernetes.md.

# An image with your state machine in /opt/app. The tag defaults to the chart's appVersion.
image:
  repository: synod
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The number of pods. After the first install, it does not change the members: use synod members.
replicas: 3

# Identifies the cluster to its nodes and clients. It never changes.
clusterId: 1

# Whether the first install creates the cluster, with a Job that runs synod bootstrap. If a tool
# applies the output of helm template, set this to false after the cluster has started.
bootstrap: true

# Any node settings, such as {durability: durable}. A change restarts the pods one by one.
# For production we recommend {warm.up: auto}. A pod then compiles its code before it votes, and
# takes up to a minute longer to become ready.
settings: {}

# Further arguments of synod node, such as [--application, com.example.Ledger].
args: []

# Further environment variables of the nodes, such as SYNOD_LOG_FORMAT.
env: []

# JVM options. The limit on direct memory equals the heap unless it is set here.
javaOptions: -Xmx512m

# The memory limit must cover the heap, direct memory, about 256 MiB for the JVM, and /dev/shm.
# The node's thread keeps one core busy. A CPU limit would pause it, which causes elections.
resources:
  requests:
    cpu: "2"
    memory: 2560Mi
  limits:
    memory: 2560Mi

# The size of /dev/shm, which holds Aeron's buffers for peers and clients.
sharedMemory: 1Gi

# The volume of each pod. Kubernetes does not let an upgrade change these.
storage:
  size: 10Gi
  className: ""

# A Secret with the entries keys, admin-token and read-token, each from openssl rand -hex 32. If
# empty, the chart generates one and keeps it, but helm template would generate new keys every time.
existingSecret: ""

# A Secret whose entry "clients" is the clients.file. If empty, no such file is used.
clientsSecret: ""

# A Secret of type kubernetes.io/tls for the admin API. If empty, the API uses plain HTTP.
tlsSecret: ""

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
