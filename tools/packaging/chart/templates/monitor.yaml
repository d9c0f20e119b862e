{{- if .Values.serviceMonitor.enabled -}}
{{- $tls := dict -}}
{{- if .Values.tls.http -}}
{{- /* Prometheus connects to addresses, which the certificate does not name. */ -}}
{{- $host := printf "%s.%s.svc.%s" (include "fastlog.name" .) .Release.Namespace .Values.clusterDomain -}}
{{- $ca := dict "secret" (dict "name" .Values.tls.secretName "key" "ca.crt") -}}
{{- $tls = dict "scheme" "https" "tlsConfig" (dict "serverName" $host "ca" $ca) -}}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "fastlog.name" . }}
  labels: {{- merge (include "fastlog.labels" . | fromYaml) .Values.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  # The alert rules and the dashboard expect job="fastlog".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "fastlog.selector" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - {{ merge (dict "port" "http" "path" "/metrics") .Values.serviceMonitor.endpoint $tls | toJson }}
{{- end }}
