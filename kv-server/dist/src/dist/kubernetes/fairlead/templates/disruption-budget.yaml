{{- $budget := .Values.podDisruptionBudget | default dict }}
{{- if ne (toString $budget.enabled) "false" }}
{{- $unavailable := hasKey $budget "maxUnavailable" | ternary $budget.maxUnavailable 1 | int }}
{{- $spare := div (sub .Values.replicas 1) 2 | max 1 }}
{{- if gt $unavailable $spare }}
  {{- fail (printf "podDisruptionBudget.maxUnavailable=%d would lose the quorum of %d members: use at most %d" $unavailable (int .Values.replicas) $spare) }}
{{- end -}}
# Limits how many members are evicted at a time, so that the cluster keeps its quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "fairlead.name" . }}
  labels: {{- include "fairlead.labels" . | nindent 4 }}
spec:
  maxUnavailable: {{ $unavailable }}
  {{- with $budget.unhealthyPodEvictionPolicy }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels: {{- include "fairlead.selector" . | nindent 6 }}
{{- end }}
