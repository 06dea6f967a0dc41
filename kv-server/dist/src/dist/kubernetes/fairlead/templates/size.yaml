{{- if include "fairlead.scales" . }}
{{- $name := include "fairlead.name" . }}
{{- $target := int .Values.replicas }}
{{- $annotations := dict "fairlead.io/pod-checksum" (include "fairlead.pod" . | sha256sum) }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if (.Values.scaling).force }}
  {{- $_ := set $annotations "fairlead.io/force" "true" }}
{{- else if $set }}
  {{- $stored := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-size") }}
  {{- $previous := ($stored.metadata).annotations | default dict }}
  {{- $current := ($stored.data).replicas | default $set.spec.replicas | int }}
  {{- $voters := $current }}
  {{- /* The members of the last reduction vote until the kubelet has updated the leader's file. */}}
  {{- $wait := sub (add (get $previous "fairlead.io/reduced-at") 180) (unixEpoch now) }}
  {{- if gt $wait 0 }}
    {{- $voters = max $current (get $previous "fairlead.io/reduced-from") }}
    {{- $_ := merge $annotations (pick $previous "fairlead.io/reduced-at" "fairlead.io/reduced-from") }}
  {{- end }}
  {{- if lt $target $current }}
    {{- $quorum := add1 (div $voters 2) }}
    {{- $refusal := printf "replicas=%d would lose the quorum: %d of the %d members must keep running" $target $quorum $voters }}
    {{- if and (lt $target $quorum) (gt $voters $current) }}
      {{- fail (printf "%s until the last reduction is complete. Try again in %d seconds" $refusal $wait) }}
    {{- else if eq $target 1 }}
      {{- fail (printf "%s. Reducing to one member needs scaling.manual" $refusal) }}
    {{- else if lt $target $quorum }}
      {{- fail (printf "%s. Reduce to %d first" $refusal $quorum) }}
    {{- end }}
    {{- $down := list }}
    {{- /* A cluster without a ready pod has no quorum to lose. */}}
    {{- if ($set.status).readyReplicas }}
      {{- range until $target }}
        {{- $podName := printf "%s-%d" $name . }}
        {{- $pod := lookup "v1" "Pod" $.Release.Namespace $podName }}
        {{- $isReady := false }}
        {{- range ($pod.status).conditions }}
          {{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True")) }}
        {{- end }}
        {{- if or (not $isReady) ($pod.metadata).deletionTimestamp }}{{ $down = append $down $podName }}{{ end }}
      {{- end }}
      {{- $spare := sub (sub $target (len $down)) $quorum }}
      {{- $restarts := or (ne (get $previous "fairlead.io/pod-checksum") (get $annotations "fairlead.io/pod-checksum"))
            (ne (toString $set.status.currentRevision) (toString $set.status.updateRevision)) }}
      {{- if lt $spare 0 }}
        {{- fail (printf "%s, but these pods are not ready: %s" $refusal (join ", " $down)) }}
      {{- else if and (eq $spare 0) $restarts }}
        {{- fail (printf "%s, but a rolling update would restart them. Change replicas separately" $refusal) }}
      {{- end }}
    {{- end }}
    {{- $_ := set $annotations "fairlead.io/reduced-at" (unixEpoch now) }}
    {{- $_ := set $annotations "fairlead.io/reduced-from" (toString $voters) }}
  {{- end }}
{{- end -}}
# The leader adds and removes members to match this number. Keep it equal to the replicas of the StatefulSet.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-size
  labels: {{- include "fairlead.labels" . | nindent 4 }}
  annotations: {{- toYaml $annotations | nindent 4 }}
data:
  replicas: "{{ $target }}"
{{- end }}
