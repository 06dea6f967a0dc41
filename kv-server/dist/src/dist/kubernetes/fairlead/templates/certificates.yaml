{{- $tls := .Values.tls }}
{{- if $tls.issuerRef }}
{{- $name := include "fairlead.name" . }}
{{- $short := printf "%s.svc" .Release.Namespace }}
{{- $full := printf "%s.%s" $short (.Values.clusterDomain | default "cluster.local") }}
{{- range $secret := list $tls.clients $tls.peers | compact | uniq }}
---
# Without a common name, because that would be a user name.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ quote $secret }}
  labels: {{- include "fairlead.labels" $ | nindent 4 }}
spec:
  secretName: {{ quote $secret }}
  issuerRef: {{- toYaml $tls.issuerRef | nindent 4 }}
  subject: { organizations: [Fairlead] }
  usages: [digital signature, key encipherment, server auth, client auth]
  dnsNames:
    - "*.{{ $name }}.{{ $short }}"
    - "*.{{ $name }}.{{ $full }}"
    {{- if eq $secret $tls.clients }}
    - {{ $name }}-client
    {{- range list $.Release.Namespace $short $full }}
    - {{ $name }}-client.{{ . }}
    {{- end }}
    {{- range $tls.extraDnsNames }}
    - {{ quote . }}
    {{- end }}
    - localhost
  ipAddresses: [127.0.0.1]
    {{- end }}
{{- else }}
{{- fail "tls.issuerRef needs the names of the secrets to create: set tls.clients and tls.peers" }}
{{- end }}
{{- else if $tls.extraDnsNames }}
{{- fail "tls.extraDnsNames needs tls.issuerRef" }}
{{- end }}
