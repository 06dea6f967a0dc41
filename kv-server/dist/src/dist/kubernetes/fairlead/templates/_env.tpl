{{/* The options of the server and of kvctl that follow from the chart's own values. */}}
{{- define "fairlead.defaults" -}}
{{- $clients := ternary "https" "http" (ne .Values.tls.clients "") }}
ETCD_INITIAL_CLUSTER: {{ include "fairlead.initialCluster" . }}
{{- if include "fairlead.scales" . }}
ETCD_CLUSTER_SIZE_FILE: /etc/fairlead/size/replicas
{{- end }}
ETCD_INITIAL_CLUSTER_STATE: {{ .Values.clusterState }}
ETCD_INITIAL_CLUSTER_TOKEN: $(NAMESPACE)/{{ include "fairlead.name" . }}
ETCD_LISTEN_CLIENT_URLS: {{ $clients }}://0.0.0.0:2379
ETCD_LISTEN_PEER_URLS: {{ ternary "https" "http" (ne .Values.tls.peers "") }}://0.0.0.0:2380
# Without TLS, because probes have no client certificates.
ETCD_LISTEN_METRICS_URLS: http://0.0.0.0:2381
ETCD_ADVERTISE_CLIENT_URLS: {{ $clients }}://$(ETCD_NAME).{{ include "fairlead.domain" . }}:2379
KVCTL_ENDPOINTS: {{ $clients }}://$(ETCD_NAME).{{ include "fairlead.domain" . }}:2379
{{- if .Values.tls.clients }}
KVCTL_CACERT: /etc/fairlead/clients/ca.crt
ETCD_CERT_FILE: /etc/fairlead/clients/tls.crt
ETCD_KEY_FILE: /etc/fairlead/clients/tls.key
{{- if .Values.tls.clientCertificates }}
KVCTL_CERT: /etc/fairlead/clients/tls.crt
KVCTL_KEY: /etc/fairlead/clients/tls.key
ETCD_CLIENT_CERT_AUTH: "true"
ETCD_TRUSTED_CA_FILE: /etc/fairlead/clients/ca.crt
{{- end }}
{{- end }}
{{- if .Values.tls.peers }}
ETCD_PEER_CERT_FILE: /etc/fairlead/peers/tls.crt
ETCD_PEER_KEY_FILE: /etc/fairlead/peers/tls.key
ETCD_PEER_CLIENT_CERT_AUTH: "true"
ETCD_PEER_TRUSTED_CA_FILE: /etc/fairlead/peers/ca.crt
{{- if and (or .Values.tls.issuerRef .Values.tls.peerIssuerRef) (not (include "fairlead.options" . | fromYaml).PEER_CERT_ALLOWED_HOSTNAME) }}
ETCD_PEER_CERT_ALLOWED_CN: {{ include "fairlead.peerName" . | quote }}
{{- end }}
{{- end }}
{{- if (.Values.auth).secret }}
ETCD_INITIAL_ROOT_PASSWORD_FILE: {{ print "/etc/fairlead/auth/" (.Values.auth.key | default "password") | quote }}
{{- end }}
{{- if (.Values.encryption).secret }}
ETCD_ENCRYPT_KEY_FILE: {{ print "/etc/fairlead/encryption/" (.Values.encryption.key | default "keys") | quote }}
{{- end }}
{{- with .Values.oidc }}
{{- if and (or .issuer .clientId .secret .redirectUrl .groupsClaim) (not (and .issuer .clientId)) }}{{ fail "oidc needs both oidc.issuer and oidc.clientId" }}{{ end }}
{{- if and .caKey (not .secret) }}{{ fail "oidc.caKey needs oidc.secret" }}{{ end }}
{{- range $name, $value := dict "ISSUER" .issuer "CLIENT_ID" .clientId "REDIRECT_URL" .redirectUrl "GROUPS_CLAIM" .groupsClaim }}
{{- if $value }}
ETCD_OIDC_{{ $name }}: {{ quote $value }}
{{- end }}
{{- end }}
{{- if .secret }}
ETCD_OIDC_CLIENT_SECRET_FILE: {{ print "/etc/fairlead/oidc/" (.key | default "client-secret") | quote }}
{{- end }}
{{- if .caKey }}
ETCD_OIDC_CA_FILE: {{ print "/etc/fairlead/oidc/" .caKey | quote }}
{{- end }}
{{- end }}
{{- with .Values.backup }}
{{- if and .claim .size }}{{ fail "backup.claim and backup.size are both set: choose one" }}{{ end }}
{{- if and .className (not .size) }}{{ fail "backup.className needs backup.size" }}{{ end }}
{{- if or .claim .size }}
ETCD_BACKUP_DIR: /var/backups/fairlead
{{- else if .enabled }}
ETCD_BACKUP_DIR: /var/lib/fairlead/backups
{{- end }}
{{- end }}
{{- if or (.Values.backup).claim (.Values.backup).size (.Values.backup).enabled (include "fairlead.options" . | fromYaml).BACKUP_DIR }}
ETCD_INITIAL_REQUIRE_NO_BACKUPS: "true"
{{- end }}
{{- if include "fairlead.requiresAuth" . }}
ETCD_INITIAL_REQUIRE_AUTH: "true"
{{- end }}
{{- with .Values.restore }}
{{- if .claim }}
ETCD_INITIAL_BACKUP_FILE: {{ print "/var/restore/" (required "restore.claim needs restore.file" .file) | quote }}
{{- else if .file }}
{{- if not (isAbs .file) }}{{ fail "restore.file must be an absolute path, unless restore.claim is set" }}{{ end }}
ETCD_INITIAL_BACKUP_FILE: {{ quote .file }}
{{- end }}
{{- end }}
{{- end }}

{{/*
Not empty if the cluster has or had a root password or a restore. Its users outlive these values, so it must not start
again without authentication after they are cleared and all volumes are lost.
*/}}
{{- define "fairlead.requiresAuth" -}}
{{- if or (.Values.auth).secret (.Values.restore).file }}true{{ end }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "fairlead.name" .) }}
{{- range ((($set.spec).template).spec).containers }}
{{- range .env }}
{{- if has .name (list "ETCD_INITIAL_BACKUP_FILE" "ETCD_INITIAL_ROOT_PASSWORD_FILE") }}true{{ end }}
{{- if and (eq .name "ETCD_INITIAL_REQUIRE_AUTH") (eq (toString .value) "true") }}true{{ end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The environment. Server-side apply rejects duplicate names, so only the last variable of a name is kept. */}}
{{- define "fairlead.env" -}}
{{- $all := list }}
{{- range $name, $field := dict "ETCD_NAME" "metadata.name" "NAMESPACE" "metadata.namespace" }}
{{- $all = append $all (dict "name" $name "valueFrom" (dict "fieldRef" (dict "fieldPath" $field))) }}
{{- end }}
{{- range list (include "fairlead.defaults" . | fromYaml) .Values.settings }}
{{- range $name, $value := . }}
{{- $all = append $all (dict "name" $name "value" (include "fairlead.text" $value)) }}
{{- end }}
{{- end }}
{{- $names := list }}
{{- $byName := dict }}
{{- range concat $all (.Values.extraEnv | default list) }}
{{- $names = append $names .name }}
{{- $_ := set $byName .name . }}
{{- end }}
{{- range uniq $names }}
{{ get $byName . | list | toYaml }}
{{- end }}
{{- end }}
