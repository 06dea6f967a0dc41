# The image built from the distribution's Dockerfile. The Kubernetes nodes must be able to pull it.
image:
  repository: fairlead
  tag: latest # quote a tag such as "1.10", which YAML reads as 1.1
  digest: "" # sha256:...; takes precedence over the tag
  pullPolicy: IfNotPresent
  pullSecrets: [] # the same as imagePullSecrets
imagePullSecrets: [] # names, or objects with a name
# global.imagePullSecrets are added to these. global.imageRegistry applies if image.repository names no registry.

# The number of members. Use an odd number. A reduction must keep a majority of the current members: 5, 3, 2.
replicas: 3
scaling:
  # Makes the API server refuse a reduction that would lose the quorum, also from Argo CD or kubectl. Needs Kubernetes
  # 1.30, and the permission to create a ValidatingAdmissionPolicy.
  admissionPolicy: false
  force: false # skips the checks
  manual: false # members are added and removed only with kvctl
# A member with an empty volume joins a running cluster with either value. With existing, it never bootstraps one.
clusterState: new

# Other server options, as environment variables, for example ETCD_QUOTA_BACKEND_BYTES: "8589934592".
# Ports such as ETCD_NACOS_PORT are added to the Service. Set JVM options with _JAVA_OPTIONS.
# Set ETCD_CONSUL_DATACENTER in a new cluster, so that Consul requests for another datacenter fail.
settings: {}

# Names of secrets with tls.crt, tls.key and ca.crt, as cert-manager creates them. Without them, TLS is disabled.
tls:
  clients: ""
  # Whether clients must present a certificate signed by ca.crt (mutual TLS).
  clientCertificates: true
  # The peer certificate must cover the DNS names of all pods: fairlead-0.fairlead.default.svc, fairlead-1...
  peers: ""
  # With an issuer, such as { name: my-ca, kind: ClusterIssuer }, cert-manager creates the secrets named above.
  issuerRef: {}
  peerIssuerRef: {} # a separate issuer for the peer certificate
  extraDnsNames: [] # further names in the certificate for clients
clusterDomain: cluster.local

# A secret with the password of root. A new cluster then starts with authentication enabled.
auth: { secret: "", key: password }
# A secret with the keys for {cipher} values.
encryption: { secret: "", key: keys }
# Single sign-on. Other --oidc-* flags can be set like any flag.
oidc:
  issuer: ""
  clientId: ""
  secret: "" # a secret with the client secret, mounted at /etc/fairlead/oidc
  key: client-secret
  caKey: "" # the key of the provider's CA in that secret, if it is a private CA
  redirectUrl: ""
  groupsClaim: ""

# Scheduled backups. Each of the first three values enables them. Pods that find backups never create an empty cluster.
backup:
  enabled: false # on the data volume, unless claim or size is set
  claim: "" # an existing ReadWriteMany claim for all members
  size: "" # a second volume for each member; only for a new StatefulSet
  className: ""

# The backup from which a new cluster starts: a path in a claim that all pods can mount, or else an absolute path.
# Two or more members wait until the file exists, so you can copy a backup to /tmp/restore.db in the running pods.
restore: { claim: "", file: "" }

# The Service for clients. It also takes type, externalTrafficPolicy, loadBalancerClass and loadBalancerSourceRanges.
service:
  port: 2379
  annotations: {}

# Only members reach the peer port. The lists contain NetworkPolicy peers; an empty list allows all sources.
networkPolicy: { enabled: false, clients: [], metrics: [] }

# For the Prometheus Operator. The job has the name of the StatefulSet.
podMonitor: { enabled: false, interval: 30s, labels: {} }
prometheusRule: { enabled: false, labels: {} }

storage:
  size: 8Gi
  className: "" # empty for the default storage class

# The Java heap uses 25% of the memory limit. The store's caches and the page cache need the rest.
# A lower limit also lowers the default request, and a higher request also raises the default limit.
resources:
  requests: { cpu: 250m, memory: 1Gi }
  limits: { memory: 1Gi }

# Members on the same node fail together. With preferred, they run on different nodes if possible. With required, a pod
# stays pending until a separate node is available.
antiAffinity: preferred
affinity: {} # a podAntiAffinity here replaces antiAffinity
zoneSpread: preferred # or required, or none
topologySpreadConstraints: [] # replaces zoneSpread

# Each takes initialDelaySeconds, periodSeconds, timeoutSeconds, successThreshold and failureThreshold.
startupProbe: {} # by default, 300 attempts, one every 2 seconds
livenessProbe: {} # by default, 6 attempts, one every 10 seconds
readinessProbe: {} # by default, 3 attempts, one every 5 seconds

# A maxUnavailable above 1 must leave a majority. It also takes unhealthyPodEvictionPolicy.
podDisruptionBudget: { enabled: true, maxUnavailable: 1 }

# How long a terminating pod keeps serving, while it is removed from the Service.
preStopSeconds: 5

# On OpenShift, set fsGroup to null, because OpenShift assigns the group.
podSecurityContext:
  runAsNonRoot: true
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
# Merged into the container's defaults: a read-only root, no capabilities and no privilege escalation.
securityContext: {}

podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
serviceAccountName: ""
podLabels: {}
commonLabels: {}
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
extraContainers: []

# Objects have the name of the release. Never change these values after the installation.
fullnameOverride: "" # replaces that name; set it in a subchart
nameOverride: "" # is appended to that name, and replaces the label app.kubernetes.io/name
