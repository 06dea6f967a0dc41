{{/* With --reuse-values, Helm ignores new defaults. So values that chart 0.1.0 did not have can be absent. */}}

{{/* The name of all resources: by default the release name, truncated to 40 characters. */}}
{{- define "fairlead.name" -}}
{{- $suffix := .Values.nameOverride | default "" }}
{{- $name := contains $suffix .Release.Name | ternary .Release.Name (print .Release.Name "-" $suffix) -}}
{{ .Values.fullnameOverride | default $name | trunc 40 | trimSuffix "-" }}
{{- end }}

{{- define "fairlead.selector" -}}
app.kubernetes.io/name: {{ .Values.nameOverride | default "fairlead" | toYaml }}
app.kubernetes.io/instance: {{ toYaml .Release.Name }}
{{- end }}

{{- define "fairlead.labels" -}}
{{ include "fairlead.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- with omit (.Values.commonLabels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/version" }}
{{ include "fairlead.strings" . }}
{{- end }}
{{- end }}

{{/* The DNS suffix of a pod's address. The pod expands NAMESPACE, so the rendered manifests work in any namespace. */}}
{{- define "fairlead.domain" -}}
{{ include "fairlead.name" . }}.$(NAMESPACE).svc
{{- end }}

{{- define "fairlead.initialCluster" -}}
{{- $scheme := ternary "https" "http" (ne .Values.tls.peers "") -}}
{{- $members := list -}}
{{- range $number := until (include "fairlead.scales" . | empty | ternary (int .Values.replicas) 9) -}}
{{- $pod := printf "%s-%d" (include "fairlead.name" $) $number -}}
{{- $members = append $members (printf "%s=%s://%s.%s:2380" $pod $scheme $pod (include "fairlead.domain" $)) -}}
{{- end -}}
{{ join "," $members }}
{{- end }}

{{/* The server options that the values set, by their names without a prefix. FAIRLEAD_ takes precedence. */}}
{{- define "fairlead.options" -}}
{{- $variables := deepCopy (.Values.settings | default dict) }}
{{- range .Values.extraEnv }}{{ $_ := set $variables .name .value }}{{ end }}
{{- $options := dict }}
{{- range $name, $value := $variables }}
{{- if regexMatch "^(ETCD|FAIRLEAD)_" $name }}{{ $_ := set $options (regexReplaceAll "^[A-Z]+_" $name "") $value }}{{ end }}
{{- end }}
{{- toYaml $options }}
{{- end }}

{{/* Not empty if the membership follows replicas. */}}
{{- define "fairlead.scales" -}}
{{- $options := include "fairlead.options" . | fromYaml }}
{{- if not (or (.Values.scaling).manual (hasKey $options "INITIAL_CLUSTER") $options.CONFIG_FILE) }}true{{ end }}
{{- end }}

{{/* Not empty if stale reads are enabled. */}}
{{- define "fairlead.staleReads" -}}
{{ (include "fairlead.options" . | fromYaml).CONFIG_MAX_STALENESS | toString | regexFind "[1-9]" }}
{{- end }}

{{/* The ports of all enabled protocols. Those that use HTTP can share the client port. */}}
{{- define "fairlead.clientPorts" -}}
{{- $options := include "fairlead.options" . | fromYaml -}}
- { name: clients, port: 2379, protocol: TCP }
{{- range $name := list "console" "consul" "dns" "eureka" "nacos" "zookeeper" }}
{{- $port := get $options (printf "%s_PORT" (upper $name)) | int }}
{{- if gt $port 0 }}
{{- if or (ne $port 2379) (eq $name "dns" "zookeeper") }}
- { name: {{ $name }}, port: {{ $port }}, protocol: TCP }
{{- end }}
{{- if eq $name "dns" }}
- { name: dns-udp, port: {{ $port }}, protocol: UDP }
{{- else if and (eq $name "nacos") (ne $port 1379) }}
- { name: nacos-grpc, port: {{ add $port 1000 }}, protocol: TCP }
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* A value as text. toString would write a large number with an exponent. */}}
{{- define "fairlead.text" -}}
{{ kindIs "string" . | ternary . (toJson . | trimPrefix "null") }}
{{- end }}

{{/* A map of labels or annotations, whose values must be strings. */}}
{{- define "fairlead.strings" -}}
{{- $strings := dict }}
{{- range $key, $value := . }}{{ $_ := set $strings $key (include "fairlead.text" $value) }}{{ end }}
{{- toYaml $strings }}
{{- end }}

{{/* The common name of the peer certificate that cert-manager issues. */}}
{{- define "fairlead.peerName" -}}
{{- $default := printf "peer.%s.%s" (include "fairlead.name" .) .Release.Namespace | trunc 64 -}}
{{ (include "fairlead.options" . | fromYaml).PEER_CERT_ALLOWED_CN | default $default | toString | splitList "," | first }}
{{- end }}
