# Each release is one member: helm install anna deploy/chart --set kit=anna

# seed or node.
role: node

# The secret with the member's kit: kubectl create secret generic anna --from-file=kits/anna
kit: ""

# In a registry of your own, or loaded into the cluster's machines.
image: fedactors:latest
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# How a seed is reached: ClusterIP within the cluster; LoadBalancer or NodePort from data centres elsewhere.
service:
  type: ClusterIP
  nodePort: 0
  annotations: {}

# Variables as a container has them, for example PGPASSWORD from a secret, MLFLOW_TRACKING_URI or HTTPS_PROXY.
env: []

# Changes to the kit's settings, each path=value, for example node.exit-when-run-ends=true.
settings: []

# A claim whose files the node sees under /data, for example a table: data.csv.file=/data/patients.csv
data: ""

# What the member keeps: a node its finished update and privacy account, a seed its store.
storage: 1Gi
storageClass: ""

resources:
  requests: { cpu: 100m, memory: 256Mi }

nodeSelector: {}
tolerations: []
