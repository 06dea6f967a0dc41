{{- if (.Values.networkPolicy).enabled -}}
# Outbound traffic is not restricted, because health checks connect to any registered instance.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "fairlead.name" . }}
  labels: {{- include "fairlead.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "fairlead.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "fairlead.selector" . | nindent 14 }}
      ports: [{ port: 2379 }, { port: 2380 }]
    - ports:
        {{- range include "fairlead.clientPorts" . | fromYamlArray }}
        - { port: {{ .port }}, protocol: {{ .protocol }} }
        {{- end }}
      {{- with .Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports: [{ port: 2381 }]
      {{- with .Values.networkPolicy.metrics }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
