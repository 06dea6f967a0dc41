{{- $tls := .Values.tls }}
{{- if and $tls.extraDnsNames (not $tls.issuerRef) }}{{ fail "tls.extraDnsNames needs tls.issuerRef" }}{{ end }}
{{- if and $tls.peerIssuerRef (has $tls.peers (list "" $tls.clients)) }}
{{- fail "tls.peerIssuerRef needs a secret name in tls.peers that differs from tls.clients" }}
{{- end }}
{{- if or $tls.issuerRef $tls.peerIssuerRef }}
{{- $name := include "fairlead.name" . }}
{{- $short := printf "%s.svc" .Release.Namespace }}
{{- $full := printf "%s.%s" $short (.Values.clusterDomain | default "cluster.local") }}
{{- range $secret := list (and $tls.issuerRef $tls.clients) $tls.peers | compact | uniq }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ quote $secret }}
  labels: {{- include "fairlead.labels" $ | nindent 4 }}
spec:
  secretName: {{ quote $secret }}
  {{- if eq $secret $tls.peers }}
  # Members accept only this name, because the CA may also sign other certificates.
  commonName: {{ include "fairlead.peerName" $ | quote }}
  issuerRef: {{- $tls.peerIssuerRef | default $tls.issuerRef | toYaml | nindent 4 }}
  {{- else }}
  # Without a common name, because that would be a user name.
  issuerRef: {{- toYaml $tls.issuerRef | nindent 4 }}
  {{- end }}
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
{{- end }}
