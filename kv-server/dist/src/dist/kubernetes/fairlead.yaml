# A three-member cluster, for installation without Helm: kubectl apply -f fairlead.yaml
# Generated from the chart in this directory: helm template fairlead ./fairlead --kube-version 1.25.0
---
# Source: fairlead/templates/disruption-budget.yaml
# Limits how many members are evicted at a time, so that the cluster keeps its quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: fairlead
  labels:
    app.kubernetes.io/name: fairlead
    app.kubernetes.io/instance: fairlead
    app.kubernetes.io/version: "0.1.0"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: fairlead
      app.kubernetes.io/instance: fairlead

---
# Source: fairlead/templates/size.yaml
# The leader adds and removes members to match this number. Keep it equal to the replicas of the StatefulSet.
apiVersion: v1
kind: ConfigMap
metadata:
  name: fairlead-size
  labels:
    app.kubernetes.io/name: fairlead
    app.kubernetes.io/instance: fairlead
    app.kubernetes.io/version: "0.1.0"
  annotations:
    fairlead.io/pod-checksum: aa9bcb862982898aa27825fdc88a93d9eaf85ae0934671f23c5cbc7361fcee28
data:
  replicas: "3"

---
# Source: fairlead/templates/services.yaml
# Headless service for the members' DNS names. Members must resolve each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: fairlead
  labels:
    app.kubernetes.io/name: fairlead
    app.kubernetes.io/instance: fairlead
    app.kubernetes.io/version: "0.1.0"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: fairlead
    app.kubernetes.io/instance: fairlead
  ports:
    - { name: peers, port: 2380 }
---
# Source: fairlead/templates/services.yaml
# The service for clients. It routes to ready members only.
apiVersion: v1
kind: Service
metadata:
  name: fairlead-client
  labels:
    app.kubernetes.io/name: fairlead
    app.kubernetes.io/instance: fairlead
    app.kubernetes.io/version: "0.1.0"
spec:
  selector:
    app.kubernetes.io/name: fairlead
    app.kubernetes.io/instance: fairlead
  ports:
    - { name: clients, port: 2379, targetPort: 2379, protocol: TCP }

---
# Source: fairlead/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: fairlead
  labels:
    app.kubernetes.io/name: fairlead
    app.kubernetes.io/instance: fairlead
    app.kubernetes.io/version: "0.1.0"
spec:
  serviceName: fairlead
  replicas: 3
  # A new cluster waits for all its initial members, so the pods must start in parallel.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: fairlead
      app.kubernetes.io/instance: fairlead
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: fairlead
        app.kubernetes.io/name: fairlead
        app.kubernetes.io/version: 0.1.0
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 35
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: fairlead
              app.kubernetes.io/instance: fairlead
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: fairlead
                    app.kubernetes.io/instance: fairlead
      containers:
        - name: fairlead
          image: "fairlead:latest"
          imagePullPolicy: IfNotPresent
          env:
            - name: ETCD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: ETCD_ADVERTISE_CLIENT_URLS
              value: http://$(ETCD_NAME).fairlead.$(NAMESPACE).svc:2379
            - name: ETCD_CLUSTER_SIZE_FILE
              value: /etc/fairlead/size/replicas
            - name: ETCD_INITIAL_CLUSTER
              value: fairlead-0=http://fairlead-0.fairlead.$(NAMESPACE).svc:2380,fairlead-1=http://fairlead-1.fairlead.$(NAMESPACE).svc:2380,fairlead-2=http://fairlead-2.fairlead.$(NAMESPACE).svc:2380,fairlead-3=http://fairlead-3.fairlead.$(NAMESPACE).svc:2380,fairlead-4=http://fairlead-4.fairlead.$(NAMESPACE).svc:2380,fairlead-5=http://fairlead-5.fairlead.$(NAMESPACE).svc:2380,fairlead-6=http://fairlead-6.fairlead.$(NAMESPACE).svc:2380,fairlead-7=http://fairlead-7.fairlead.$(NAMESPACE).svc:2380,fairlead-8=http://fairlead-8.fairlead.$(NAMESPACE).svc:2380
            - name: ETCD_INITIAL_CLUSTER_STATE
              value: new
            - name: ETCD_INITIAL_CLUSTER_TOKEN
              value: $(NAMESPACE)/fairlead
            - name: ETCD_LISTEN_CLIENT_URLS
              value: http://0.0.0.0:2379
            - name: ETCD_LISTEN_METRICS_URLS
              value: http://0.0.0.0:2381
            - name: ETCD_LISTEN_PEER_URLS
              value: http://0.0.0.0:2380
            - name: KVCTL_ENDPOINTS
              value: http://$(ETCD_NAME).fairlead.$(NAMESPACE).svc:2379
          ports:
            - { name: clients, containerPort: 2379, protocol: TCP }
            - { name: peers, containerPort: 2380 }
            - { name: metrics, containerPort: 2381 }
          # Allows 10 minutes to start, for a member that opens a large store or waits for the other members.
          startupProbe:
            httpGet: { path: /livez, port: metrics }
            failureThreshold: 300
            periodSeconds: 2
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            failureThreshold: 6
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: "/readyz", port: metrics }
            periodSeconds: 5
            timeoutSeconds: 5
          # The member keeps serving until the nodes have removed it from the Service.
          lifecycle:
            preStop:
              exec:
                command: [/usr/lib/fairlead/java/bin/java, -cp, "/usr/lib/fairlead/lib/*", io.fairlead.server.common.Delay, "5"]
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - { name: data, mountPath: /var/lib/fairlead }
            - { name: tmp, mountPath: /tmp }
            - { name: size, mountPath: /etc/fairlead/size, readOnly: true }
      volumes:
        - name: tmp
          emptyDir: {}
        - name: size
          configMap: { name: fairlead-size }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 8Gi
