{{- $name := include "fastlog.name" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "fastlog.labels" . | nindent 4 }}
  {{- $annotations := merge dict ((.Values.serviceAccount).annotations | default dict) }}
  {{- if eq ((.Values.azure).identity | default "") "workload" }}
  {{- $_ := set $annotations "azure.workload.identity/client-id" .Values.azure.clientId }}
  {{- /* A day in place of an hour, because the token of a pod that waits to stop is not renewed. */}}
  {{- $_ := merge $annotations (dict "azure.workload.identity/service-account-token-expiration" "86400") }}
  {{- end }}
  {{- with $annotations }}
  annotations: {{ toJson . }}
  {{- end }}
automountServiceAccountToken: false
{{- if .Values.rack.enabled }}
{{- $role := printf "%s:%s:rack" .Release.Namespace $name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels: {{- include "fastlog.labels" . | nindent 4 }}
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels: {{- include "fastlog.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $role }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
