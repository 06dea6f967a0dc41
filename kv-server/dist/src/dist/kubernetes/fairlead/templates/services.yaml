# Headless service for the members' DNS names. Members must resolve each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "fairlead.name" . }}
  labels: {{- include "fairlead.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "fairlead.selector" . | nindent 4 }}
  ports:
    - { name: peers, port: 2380 }
---
# The service for clients. It routes to ready members only.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "fairlead.name" . }}-client
  labels: {{- include "fairlead.labels" . | nindent 4 }}
  {{- with (.Values.service).annotations }}
  annotations: {{- include "fairlead.strings" . | nindent 4 }}
  {{- end }}
spec:
  {{- with omit (.Values.service | default dict) "annotations" "port" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  selector: {{- include "fairlead.selector" . | nindent 4 }}
  ports:
    - { name: clients, port: {{ (.Values.service).port | default 2379 }}, targetPort: 2379, protocol: TCP }
    {{- range include "fairlead.clientPorts" . | fromYamlArray | rest }}
    - { name: {{ .name }}, port: {{ .port }}, protocol: {{ .protocol }} }
    {{- end }}
