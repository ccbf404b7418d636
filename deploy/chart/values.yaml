# Each Helm release runs one node or seed node: helm install anna deploy/chart --set kit=anna

# seed or node.
role: node

# The secret that holds the kit: kubectl create secret generic anna --from-file=kits/anna
kit: ""

# An image in your own registry, or one that is preloaded on the cluster's machines.
image: fedactors:latest
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# How a seed node is exposed: ClusterIP within the cluster; LoadBalancer or NodePort for remote sites.
service:
  type: ClusterIP
  nodePort: 0
  annotations: {}

# With a host, an HTTPS ingress publishes the seed node at wss://HOST/PATH. The kit's certificate must name that host.
# tlsSecret holds the ingress's own web certificate; leave it empty for the controller's default.
ingress:
  host: ""
  path: /
  className: ""
  tlsSecret: ""
  annotations: {}

# Environment variables in Kubernetes syntax, for example PGPASSWORD from a secret, MLFLOW_TRACKING_URI or HTTPS_PROXY.
env: []

# Overrides of the kit's settings as path=value, for example node.exit-when-run-ends=true.
settings: []

# A persistent volume claim to mount at /data, for example for a table: data.csv.file=/data/patients.csv
data: ""

# The size of the persistent volume. It holds the newest certificates and revocation list, and a node's pending update and
# privacy account or a seed node's store. A node also keeps its log and every run's model there, until you delete them. It warns
# before the volume is full; see docs/reference/evaluation.md#site-models.
storage: 1Gi
storageClass: ""

# The limit of /dev/shm, through which a script's data loaders pass their batches. What is used counts as the pod's memory.
sharedMemory: 2Gi

# Without limits.memory, a node plans with the memory of its whole machine.
resources:
  requests: { cpu: 100m, memory: 256Mi }

nodeSelector: {}
tolerations: []
