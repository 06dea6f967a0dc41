{{/* The pod template. It must not depend on replicas, or scaling would restart the pods. */}}
{{- define "fairlead.pod" -}}
{{- $backup := .Values.backup | default dict }}
{{- $restore := .Values.restore | default dict }}
{{- /* A pod that has one claim as two volumes does not start. */}}
{{- $sharesClaim := eq (toString $backup.claim) (toString $restore.claim) }}
{{- $secrets := dict "clients" .Values.tls.clients "peers" .Values.tls.peers "auth" (.Values.auth).secret "encryption" (.Values.encryption).secret "oidc" (.Values.oidc).secret }}
{{- $zones := .Values.zoneSpread | default "preferred" }}
{{- $delay := hasKey .Values "preStopSeconds" | ternary .Values.preStopSeconds 5 | int -}}
metadata:
  labels: {{- merge (include "fairlead.selector" . | fromYaml) (include "fairlead.strings" .Values.podLabels | fromYaml) (include "fairlead.labels" . | fromYaml) | toYaml | nindent 4 }}
  {{- with .Values.podAnnotations }}
  annotations: {{- include "fairlead.strings" . | nindent 4 }}
  {{- end }}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ add 30 $delay }}
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  securityContext: {{- toYaml .Values.podSecurityContext | nindent 4 }}
  {{- if .Values.topologySpreadConstraints }}
  topologySpreadConstraints: {{- toYaml .Values.topologySpreadConstraints | nindent 4 }}
  {{- else if ne $zones "none" }}
  topologySpreadConstraints:
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: {{ eq $zones "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
      labelSelector:
        matchLabels: {{- include "fairlead.selector" . | nindent 10 }}
  {{- end }}
  affinity:
    {{- with .Values.affinity }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- if not (.Values.affinity).podAntiAffinity }}
    podAntiAffinity:
      {{- if eq .Values.antiAffinity "required" }}
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- include "fairlead.selector" . | nindent 14 }}
      {{- else }}
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {{- include "fairlead.selector" . | nindent 16 }}
      {{- end }}
    {{- end }}
  {{- with include "fairlead.pullSecrets" . }}
  imagePullSecrets: {{- nindent 4 . }}
  {{- end }}
  {{- with .Values.nodeSelector }}
  nodeSelector: {{- include "fairlead.strings" . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ . }}
  {{- end }}
  {{- with .Values.initContainers }}
  initContainers: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: fairlead
      image: {{ include "fairlead.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      env: {{- include "fairlead.env" . | trim | nindent 8 }}
      {{- with .Values.extraEnvFrom }}
      envFrom: {{- toYaml . | nindent 8 }}
      {{- end }}
      ports:
        {{- range include "fairlead.clientPorts" . | fromYamlArray }}
        - { name: {{ .name }}, containerPort: {{ .port }}, protocol: {{ .protocol }} }
        {{- end }}
        - { name: peers, containerPort: 2380 }
        - { name: metrics, containerPort: 2381 }
      # Allows 10 minutes to start, for a member that opens a large store or waits for the other members.
      startupProbe:
        httpGet: { path: /livez, port: metrics }
        {{- mergeOverwrite (dict "periodSeconds" 2 "failureThreshold" 300) (.Values.startupProbe | default dict) | toYaml | nindent 8 }}
      livenessProbe:
        httpGet: { path: /livez, port: metrics }
        {{- mergeOverwrite (dict "periodSeconds" 10 "timeoutSeconds" 5 "failureThreshold" 6) (.Values.livenessProbe | default dict) | toYaml | nindent 8 }}
      readinessProbe:
        httpGet: { path: "/readyz{{ if include "fairlead.staleReads" . }}?stale{{ end }}", port: metrics }
        {{- mergeOverwrite (dict "periodSeconds" 5 "timeoutSeconds" 5) (.Values.readinessProbe | default dict) | toYaml | nindent 8 }}
      {{- if $delay }}
      # The member keeps serving until the nodes have removed it from the Service.
      lifecycle:
        preStop:
          {{- if semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}
          sleep: { seconds: {{ $delay }} }
          {{- else }}
          exec:
            command: [/usr/lib/fairlead/java/bin/java, -cp, "/usr/lib/fairlead/lib/*", io.fairlead.server.common.Delay, "{{ $delay }}"]
          {{- end }}
      {{- end }}
      resources: {{- include "fairlead.resources" . | nindent 8 }}
      {{- $restricted := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
      securityContext: {{- mergeOverwrite $restricted (.Values.securityContext | default dict) | toYaml | nindent 8 }}
      volumeMounts:
        - { name: data, mountPath: /var/lib/fairlead }
        - { name: tmp, mountPath: /tmp }
        {{- if include "fairlead.scales" . }}
        - { name: size, mountPath: /etc/fairlead/size, readOnly: true }
        {{- end }}
        {{- range $name, $secret := $secrets }}
        {{- if $secret }}
        - { name: {{ $name }}, mountPath: /etc/fairlead/{{ $name }}, readOnly: true }
        {{- end }}
        {{- end }}
        {{- if or $backup.claim $backup.size }}
        - { name: backups, mountPath: /var/backups/fairlead }
        {{- end }}
        {{- if $restore.claim }}
        - { name: {{ $sharesClaim | ternary "backups" "restore" }}, mountPath: /var/restore, readOnly: true }
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- with .Values.extraContainers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  volumes:
    - name: tmp
      emptyDir: {}
    {{- if include "fairlead.scales" . }}
    - name: size
      configMap: { name: {{ include "fairlead.name" . }}-size }
    {{- end }}
    {{- range $name, $secret := $secrets }}
    {{- if $secret }}
    - name: {{ $name }}
      secret: { secretName: {{ quote $secret }}, defaultMode: 0440 }
    {{- end }}
    {{- end }}
    {{- with $backup.claim }}
    - name: backups
      persistentVolumeClaim: { claimName: {{ quote . }} }
    {{- end }}
    {{- if and $restore.claim (not $sharesClaim) }}
    - name: restore
      persistentVolumeClaim: { claimName: {{ quote $restore.claim }}, readOnly: true }
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
