{{- define "fairlead.image" -}}
{{- $name := .Values.image.repository }}
{{- with (.Values.global).imageRegistry }}
{{- if not (regexMatch "^(localhost|[^/]*[.:][^/]*)/" $name) }}{{ $name = print (trimSuffix "/" .) "/" $name }}{{ end }}
{{- end }}
{{- $name }}:{{ include "fairlead.text" .Values.image.tag }}{{ with .Values.image.digest }}@{{ . }}{{ end }}
{{- end }}

{{- define "fairlead.pullSecrets" -}}
{{- $secrets := list }}
{{- range list (.Values.global).imagePullSecrets .Values.imagePullSecrets .Values.image.pullSecrets }}
{{- range kindIs "slice" . | ternary . (list .) | compact }}
{{- $secrets = append $secrets (kindIs "map" . | ternary . (dict "name" .)) }}
{{- end }}
{{- end }}
{{- with $secrets }}{{ uniq . | toYaml }}{{ end }}
{{- end }}

{{/* A Kubernetes quantity as a number. */}}
{{- define "fairlead.quantity" -}}
{{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 }}
{{- $unit := toString . | regexFind "[a-zA-Z]*$" }}
{{- mulf (toString . | trimSuffix $unit) (get $units $unit | default 1) }}
{{- end }}

{{/* If a request exceeds its limit, the one that has its default value follows the other. */}}
{{- define "fairlead.resources" -}}
{{- $all := deepCopy (.Values.resources | default dict) }}
{{- range $name, $default := dict "cpu" "250m" "memory" "1Gi" }}
  {{- $request := get ($all.requests | default dict) $name }}
  {{- $limit := get ($all.limits | default dict) $name }}
  {{- if and $request $limit (gt (include "fairlead.quantity" $request | float64) (include "fairlead.quantity" $limit | float64)) }}
    {{- if eq (toString $request) $default }}
      {{- $_ := set $all.requests $name $limit }}
    {{- else if eq (toString $limit) "1Gi" }}
      {{- $_ := set $all.limits $name $request }}
    {{- end }}
  {{- end }}
{{- end }}
{{- toYaml $all }}
{{- end }}
