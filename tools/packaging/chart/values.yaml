image:
  # Where you pushed the image that you built from the Containerfile.
  repository: fastlog
  # Empty for the chart's version.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The number of brokers. Their ids are the numbers of their pods: 0, 1, 2, ...
replicas: 3
storage:
  size: 20Gi
  # Empty for the cluster's default class.
  className: ""
# A second volume for each broker's commit journal. Small writes are then written only once to the first.
journal:
  enabled: false
  # The journal takes up to 512 MiB. Cloud volumes of some classes are slower when they are small.
  size: 2Gi
  className: ""
resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    memory: 1Gi
nodeSelector: {}
tolerations: []
# Empty prefers a different Kubernetes node for each pod.
affinity: {}

# Neither the number of controllers nor `dedicated` can change once the cluster has data.
controllers:
  # 0 means one for fewer than three brokers, and three otherwise.
  replicas: 0
  # False: the first brokers are controllers too. True: controllers have their own pods, with ids from 1000.
  dedicated: false
  # The rest is for dedicated controllers.
  storage:
    size: 5Gi
    className: ""
  resources:
    requests:
      cpu: 100m
      memory: 512Mi
    limits:
      memory: 512Mi
  nodeSelector: {}
  tolerations: []
  affinity: {}

# Empty for an id that is derived from the namespace and the release's name.
clusterId: ""
clusterDomain: cluster.local
# Empty for a name that is derived from the release's name.
fullnameOverride: ""

# Keys of server.properties, for all nodes. The chart itself sets ids, roles, listeners and the log directory.
# Quote texts that YAML would read as a boolean or a number, such as "off", and numbers of 16 digits or more.
config: {}
# More variables, volumes and mounts, as in a pod. Secrets belong here and not in `config`.
env: []
envFrom: []
volumes: []
volumeMounts: []

rack:
  # Sets broker.rack to a label of the pod's Kubernetes node. It needs a ClusterRole that may read nodes.
  enabled: false
  nodeLabel: topology.kubernetes.io/zone

# A listener for clients outside the Kubernetes cluster, with one Service for each broker.
external:
  enabled: false
  # NodePort or LoadBalancer.
  type: NodePort
  # What clients are told; {id} stands for the broker's id. With NodePort, empty means the address of the pod's node.
  host: ""
  # NodePort: broker N gets this port plus N.
  firstNodePort: 30092
  # LoadBalancer: the port, and the networks that may connect.
  port: 9092
  sourceRanges: []
  # For each Service; {id} works in the values.
  annotations: {}

restProxy:
  # Whether the brokers take records over HTTP, on port 8082 of the Service. It has the TLS and the logins of clients.
  enabled: false

tls:
  # A Secret with tls.crt, tls.key and ca.crt. With it all listeners use TLS, and nodes check each other's certificates.
  secretName: ""
  # Whether clients need a certificate too: none, requested or required. Without SASL, /metrics then needs one as well,
  # on port 9645 unless `http` is true.
  clientAuth: none
  # Whether port 9644, with the console, metrics and probes, speaks HTTPS. Set it if passwords are sent there.
  http: false
  # Only for a cluster that was installed without TLS: listen, connect and done, in one upgrade each. Then keep done.
  migration: ""

sasl:
  # Mechanisms with which clients must log in, such as SCRAM-SHA-512. It needs tls.secretName.
  mechanisms: []

# Login to the console with OpenID Connect. It needs OAUTHBEARER in sasl.mechanisms, and its keys in `config`.
singleSignOn:
  # The provider's issuer. Empty turns single sign-on off.
  issuerUrl: ""
  # The address that browsers open. Point its Ingress at the Service NAME-console.
  baseUrl: ""
  clientId: ""
  # A Secret with the key client-secret. Empty for a public client.
  secretName: ""
  scopes: [profile]
  # The broker behind that Service. It is only one, because a session lives in one broker's memory.
  broker: 0

startup:
  # How long a node may take to open its logs and join the cluster before it is restarted. Catching up has no limit.
  joinSeconds: 3600

shutdown:
  # How long a pod that is told to stop waits until the cluster can do without it: a week. Then it stops anyway.
  safeWaitSeconds: 604800
  # How long it may then take to hand over its partitions and sync its logs.
  stopSeconds: 120
  # Kubernetes does not renew a waiting pod's cloud token. True ends the wait once that breaks tiered storage.
  stopWithoutIdentity: false

# True lets an upgrade remove brokers that hold replicas, skip a step of tls.migration, or begin while a pod is down.
skipUpgradeChecks: false

podDisruptionBudget:
  enabled: true
  # With IfHealthyBudget, two pods that are not ready block the drains of their Kubernetes nodes.
  unhealthyPodEvictionPolicy: AlwaysAllow

# Tiered storage in Azure Blob Storage. It needs either secretName or identity.
azure:
  # azure://ACCOUNT/CONTAINER/PREFIX
  url: ""
  # A Secret with either accountKey or sasToken.
  secretName: ""
  # workload, or managed for an identity of the Kubernetes nodes.
  identity: ""
  # The identity's client id. A workload identity needs it.
  clientId: ""

serviceAccount:
  # For instance the cloud role with which tiered storage reaches its bucket.
  annotations: {}

serviceMonitor:
  # Needs the Prometheus Operator. The job is named fastlog/NAMESPACE/NAME.
  enabled: false
  labels: {}
  # More fields of the endpoint, such as basicAuth, or a tlsConfig with Prometheus's own certificate.
  endpoint:
    interval: 30s

podAnnotations: {}
podLabels: {}
priorityClassName: ""
# On OpenShift, which assigns the ids itself, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 9092
  runAsGroup: 9092
  fsGroup: 9092
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
      - ALL
