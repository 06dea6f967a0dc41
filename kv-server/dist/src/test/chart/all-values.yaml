# Enables every feature of the chart, for .ci/chart.
enabled: true
fullnameOverride: registry
image: { pullSecrets: [pull] }
settings:
  _JAVA_OPTIONS: -XX:TieredStopAtLevel=4
  ETCD_QUOTA_BACKEND_BYTES: 8589934592
  ETCD_INITIAL_CLUSTER_TOKEN: own
  ETCD_CONFIG_MAX_STALENESS: 24h
  ETCD_NACOS_PORT: 8848
  ETCD_CONSOLE_PORT: -1
  FAIRLEAD_DNS_PORT: "8600"
tls: { clients: clients, peers: peers, issuerRef: { name: ca }, extraDnsNames: [registry.example.org] }
auth: { secret: root }
encryption: { secret: cipher }
storage: { className: fast }
backup: { size: 20Gi, className: slow }
restore: { claim: old, file: "last night: 1.db" }
service: { type: LoadBalancer, annotations: { a: b } }
networkPolicy: { enabled: true, clients: [{ podSelector: {} }], metrics: [{ namespaceSelector: {} }] }
podMonitor: { enabled: true, labels: { release: prometheus } }
prometheusRule: { enabled: true }
antiAffinity: required
zoneSpread: required
affinity: { nodeAffinity: {} }
nodeSelector: { disk: ssd }
priorityClassName: high
serviceAccountName: registry
podAnnotations: { a: b }
podLabels: { team: a }
commonLabels: { team: b }
extraEnv: [{ name: ETCD_ZOOKEEPER_PORT, value: "2181" }]
extraEnvFrom: [{ secretRef: { name: options } }]
extraVolumes: [{ name: jwt, secret: { secretName: jwt } }]
extraVolumeMounts: [{ name: jwt, mountPath: /etc/jwt }]
initContainers: [{ name: download, image: download }]
extraContainers: [{ name: upload, image: upload }]
