{{- $name := include "fairlead.name" . }}
{{- if (.Values.podMonitor).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{- mergeOverwrite (include "fairlead.labels" . | fromYaml) (.Values.podMonitor.labels | default dict) | include "fairlead.strings" | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "fairlead.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ .Values.podMonitor.interval | default "30s" | quote }}
      relabelings:
        - { action: replace, targetLabel: job, replacement: {{ $name }} }
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
{{- if (.Values.prometheusRule).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- mergeOverwrite (include "fairlead.labels" . | fromYaml) (.Values.prometheusRule.labels | default dict) | include "fairlead.strings" | nindent 4 }}
{{- $selector := printf "job=%q,namespace=%q" $name .Release.Namespace }}
spec: {{- .Files.Get "alerts.yml" | replace `job="fairlead"` $selector | fromYaml | toYaml | nindent 2 }}
{{- end }}
