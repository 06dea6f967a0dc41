# Three embedded members. Build the image with the Dockerfile, and type commands with: kubectl attach -i store-0
apiVersion: v1
kind: Service
metadata: { name: store }
spec:
  clusterIP: None
  publishNotReadyAddresses: true # Members must find each other to become ready.
  selector: { app: store }
  ports: [{ name: peer, port: 7400 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: store }
spec:
  serviceName: store
  replicas: 3 # These are the peers below. Scaling does not change the membership.
  podManagementPolicy: Parallel # The first start needs all members, and later ones a majority.
  minReadySeconds: 5
  selector: { matchLabels: { app: store } }
  template:
    metadata: { labels: { app: store } }
    spec:
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: store } }
      containers:
        - name: store
          image: store-example:1
          args: ["/data/store", "$(POD_NAME).store:7400", "store-0.store:7400,store-1.store:7400,store-2.store:7400"]
          stdin: true # The example runs until its input ends.
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: LISTEN_ADDRESS, value: "0.0.0.0:7400" } # The pod's name may not resolve yet.
            - { name: PROBE_ADDRESS, value: "0.0.0.0:8080" }
          ports: [{ name: peer, containerPort: 7400 }, { name: probes, containerPort: 8080 }]
          startupProbe: { httpGet: { path: /live, port: probes }, periodSeconds: 2, failureThreshold: 150 }
          livenessProbe: { httpGet: { path: /live, port: probes }, timeoutSeconds: 5 }
          # A rolling update stops the next member only when this one has caught up.
          readinessProbe: { httpGet: { path: /ready, port: probes }, periodSeconds: 2 }
          resources: { requests: { cpu: 100m, memory: 512Mi }, limits: { memory: 512Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 8Gi } } # For the default maxBytes of 2 GiB, the log and snapshots.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: store }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: store } }
---
# The example has no TLS between members, so only they may reach the peer port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: store }
spec:
  podSelector: { matchLabels: { app: store } }
  ingress:
    - { ports: [{ port: peer }], from: [{ podSelector: { matchLabels: { app: store } } }] }
    - { ports: [{ port: probes }] }
