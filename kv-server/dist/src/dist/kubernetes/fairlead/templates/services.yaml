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
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with omit (.Values.service | default dict) "annotations" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  selector: {{- include "fairlead.selector" . | nindent 4 }}
  ports: {{- include "fairlead.clientPorts" . | nindent 4 }}
