{{/* With --reuse-values, Helm ignores new defaults. So values that chart 0.1.0 did not have can be absent. */}}

{{/* The name of all resources: the release name, truncated to 40 characters. */}}
{{- define "fairlead.name" -}}
{{ .Values.fullnameOverride | default .Release.Name | trunc 40 | trimSuffix "-" }}
{{- end }}

{{- define "fairlead.selector" -}}
app.kubernetes.io/name: fairlead
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "fairlead.labels" -}}
{{ include "fairlead.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- with omit (.Values.commonLabels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/version" }}
{{ toYaml . }}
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

{{/* The ports of all enabled protocols. */}}
{{- define "fairlead.clientPorts" -}}
{{- $options := include "fairlead.options" . | fromYaml -}}
- { name: clients, port: 2379, protocol: TCP }
{{- range $name := list "console" "consul" "dns" "eureka" "nacos" "zookeeper" }}
{{- $port := get $options (printf "%s_PORT" (upper $name)) | int }}
{{- if gt $port 0 }}
{{- if ne $port 2379 }}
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
