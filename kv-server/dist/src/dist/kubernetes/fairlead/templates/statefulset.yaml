apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "fairlead.name" . }}
  labels: {{- include "fairlead.labels" . | nindent 4 }}
  {{- if (.Values.scaling).force }}
  annotations: { fairlead.io/force: "true" }
  {{- end }}
spec:
  serviceName: {{ include "fairlead.name" . }}
  replicas: {{ .Values.replicas }}
  # A new cluster waits for all its initial members, so the pods must start in parallel.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "fairlead.selector" . | nindent 6 }}
  {{- if include "fairlead.staleReads" . }}
  # A restarted member can be ready for stale reads before it has reached the others.
  minReadySeconds: 30
  {{- end }}
  template: {{- include "fairlead.pod" . | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
    {{- with (.Values.backup).size }}
    - metadata:
        name: backups
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.backup.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ . }}
    {{- end }}
