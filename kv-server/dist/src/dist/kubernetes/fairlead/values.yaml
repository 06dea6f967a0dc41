# The image built from the distribution's Dockerfile. The Kubernetes nodes must be able to pull it.
image:
  repository: fairlead
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: [] # names of image pull secrets

# The number of members. Use an odd number. To change it later, first add or remove the member with etcdctl. The steps
# are in the Fairlead manual (docs/deployment/kubernetes.md in the source repository).
replicas: 3
# A member with an empty volume joins a running cluster with either value. With existing, it never bootstraps one.
clusterState: new

# Other server options, as environment variables, for example ETCD_QUOTA_BACKEND_BYTES: "8589934592".
# Set JVM options with JDK_JAVA_OPTIONS.
settings: {}

# Names of secrets with tls.crt, tls.key and ca.crt, as cert-manager creates them. Without them, TLS is disabled.
tls:
  clients: ""
  # Whether clients must present a certificate signed by ca.crt (mutual TLS).
  clientCertificates: true
  # The peer certificate must cover the DNS names of all pods: fairlead-0.fairlead.default.svc, fairlead-1...
  peers: ""

storage:
  size: 8Gi
  className: "" # empty for the default storage class

# The Java heap uses 25% of the memory limit. The store's caches and the page cache need the rest.
resources:
  requests: { cpu: 250m, memory: 1Gi }
  limits: { memory: 1Gi }

# Members on the same node fail together. With preferred, they run on different nodes if possible. With required, a pod
# stays pending until a separate node is available.
antiAffinity: preferred

# On OpenShift, set fsGroup to null, because OpenShift assigns the group.
podSecurityContext:
  runAsNonRoot: true
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
