# Enables every feature of the chart, for .ci/chart.
enabled: true
fullnameOverride: registry
nameOverride: store
global: { imageRegistry: mirror.example.org, imagePullSecrets: [shared] }
image:
  repository: team/fairlead
  tag: 20261231
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullSecrets: [pull]
imagePullSecrets: [{ name: pull }, other]
resources: { limits: { memory: 512Mi, cpu: 0.2 } }
securityContext: { runAsUser: 1000680000, readOnlyRootFilesystem: false }
settings:
  _JAVA_OPTIONS: -XX:TieredStopAtLevel=4
  ETCD_QUOTA_BACKEND_BYTES: 8589934592
  ETCD_INITIAL_CLUSTER_TOKEN: own
  ETCD_CONFIG_MAX_STALENESS: 24h
  ETCD_NACOS_PORT: 8848
  ETCD_CONSOLE_PORT: -1
  FAIRLEAD_DNS_PORT: "8600"
tls: { clients: clients, peers: peers, issuerRef: { name: ca }, peerIssuerRef: { name: peer-ca }, extraDnsNames: [registry.example.org] }
auth: { secret: root }
encryption: { secret: cipher }
storage: { className: fast }
backup: { size: 20Gi, className: slow }
restore: { claim: old, file: "last night: 1.db" }
service: { type: LoadBalancer, port: 443, annotations: { a: true, b: 2381 } }
networkPolicy: { enabled: true, clients: [{ podSelector: {} }], metrics: [{ namespaceSelector: {} }] }
podMonitor: { enabled: true, labels: { scrape: true } }
prometheusRule: { enabled: true }
startupProbe: { failureThreshold: 900 }
livenessProbe: { initialDelaySeconds: 7 }
readinessProbe: { successThreshold: 2 }
podDisruptionBudget: { maxUnavailable: 0, unhealthyPodEvictionPolicy: AlwaysAllow }
antiAffinity: required
zoneSpread: required
affinity: { nodeAffinity: {} }
nodeSelector: { ssd: true }
priorityClassName: high
serviceAccountName: registry
podAnnotations: { a: true, b: 2381 }
podLabels: { team: 0 }
commonLabels: { team: 2 }
extraEnv: [{ name: ETCD_ZOOKEEPER_PORT, value: "2181" }]
extraEnvFrom: [{ secretRef: { name: options } }]
extraVolumes: [{ name: jwt, secret: { secretName: jwt } }]
extraVolumeMounts: [{ name: jwt, mountPath: /etc/jwt }]
initContainers: [{ name: download, image: download }]
extraContainers: [{ name: upload, image: upload }]
