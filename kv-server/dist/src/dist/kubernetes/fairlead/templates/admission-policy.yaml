{{- if (.Values.scaling).admissionPolicy }}
{{- if not (include "fairlead.scales" .) }}{{ fail "scaling.admissionPolicy cannot be used with manual membership" }}{{ end }}
{{- $name := include "fairlead.name" . }}
{{- $policy := printf "%s.%s.fairlead.io" $name .Release.Namespace -}}
# Refuses a reduction that would lose the quorum, whichever tool requests it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  labels: {{- include "fairlead.labels" . | nindent 4 }}
spec:
  paramKind: { apiVersion: apps/v1, kind: StatefulSet }
  matchConstraints:
    namespaceSelector:
      matchLabels: { kubernetes.io/metadata.name: {{ quote .Release.Namespace }} }
    resourceRules:
      - { operations: [UPDATE], apiGroups: [apps], apiVersions: [v1], resources: [statefulsets, statefulsets/scale], resourceNames: [{{ $name }}] }
      - { operations: [UPDATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps], resourceNames: [{{ $name }}-size] }
  matchConditions:
    - name: not-forced
      expression: "!has(object.metadata.annotations) || !('fairlead.io/force' in object.metadata.annotations)"
  variables:
    - name: target
      expression: "has(dyn(object).data) ? int(dyn(object).data.replicas) : int(dyn(object).spec.?replicas.orValue(0))"
    - name: current
      expression: int(params.spec.replicas)
    - name: down
      expression: "has(params.status.readyReplicas) ? variables.current - int(params.status.readyReplicas) : 0"
  validations:
    - expression: >-
        variables.target == 0 || variables.target >= variables.current
        || (variables.down >= 0 && variables.target - variables.down > variables.current / 2)
      messageExpression: >-
        'replicas=%d would lose the quorum: %d of the %d members must keep running; pods that are not ready: %d'
        .format([variables.target, variables.current / 2 + 1, variables.current, variables.down])
    - expression: request.kind.kind != 'Scale' || variables.target in [0, {{ .Values.replicas }}]
      message: scaling only the StatefulSet does not change the membership; set the chart's value replicas
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels: {{- include "fairlead.labels" . | nindent 4 }}
spec:
  policyName: {{ $policy }}
  paramRef: { name: {{ $name }}, namespace: {{ quote .Release.Namespace }}, parameterNotFoundAction: Allow }
  validationActions: [Deny]
{{- end }}
