{{- /* Refuses values with which the pods cannot work. */}}
{{- if eq (toString .Values.enabled) "false" }}{{ fail "enabled=false needs a condition in the dependencies of the parent chart" }}{{ end }}
{{- $options := include "fairlead.options" . | fromYaml }}

{{- $users := dict "2380/TCP" "peers" "2381/TCP" "metrics" }}
{{- range include "fairlead.clientPorts" . | fromYamlArray }}
  {{- $port := printf "%d/%s" (int .port) .protocol }}
  {{- if hasKey $users $port }}
    {{- fail (printf "port %s is used for both %s and %s: choose another port in settings" $port (get $users $port) .name) }}
  {{- else if and (ne .name "clients") (eq (int .port) (int ($.Values.service).port)) }}
    {{- fail (printf "port %s is used for both service.port and %s: choose another port" $port .name) }}
  {{- end }}
  {{- $_ := set $users $port .name }}
{{- end }}

{{- $hasPeers := gt (int .Values.replicas) 1 }}
{{- $mounts := list "/var/lib/fairlead" "/tmp" "/dev/shm" }}
{{- range .Values.extraVolumeMounts }}{{ $mounts = append $mounts (clean .mountPath | regexQuoteMeta) }}{{ end }}
{{- range $name, $given := $options }}
  {{- $value := toString $given }}
  {{- $reason := "" }}
  {{- if or (not $given) (contains "$(" $value) $options.CONFIG_FILE }}
    {{- /* Only the pod knows the value that applies. */}}
  {{- else if and (eq $name "NAME") (or $hasPeers (not (or $options.INITIAL_CLUSTER (eq $value (print (include "fairlead.name" $) "-0"))))) }}
    {{- $reason = "each member has the name of its pod" }}
  {{- else if and (eq $name "CLUSTER_SIZE_FILE") (include "fairlead.scales" $) }}
    {{- $reason = "the size follows replicas" }}
  {{- else if and (eq $name "LISTEN_PEER_URLS") $hasPeers (not $options.INITIAL_CLUSTER) (not (contains ":2380" $value)) }}
    {{- $reason = "the members connect to port 2380" }}
  {{- else if and (eq $name "LISTEN_METRICS_URLS") (not (contains ":2381" (print $value $options.LISTEN_CLIENT_URLS))) }}
    {{- $reason = "the probes connect to port 2381" }}
  {{- else if and (eq $name "DATA_DIR") (not (regexMatch (printf "^(%s)(/|$)" (join "|" $mounts)) (print "/" $value | clean))) }}
    {{- $reason = "the data volume is at /var/lib/fairlead" }}
  {{- end }}
  {{- with $reason }}{{ fail (printf "ETCD_%s=%s cannot be used, because %s: remove the setting" $name $value .) }}{{ end }}
{{- end }}
