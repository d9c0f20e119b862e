{{- if .Values.serviceMonitor.enabled -}}
{{- $tls := dict -}}
{{- $given := .Values.serviceMonitor.endpoint -}}
{{- $certificatePort := empty $given.basicAuth | ternary (include "fastlog.certificatePort" .) "" -}}
{{- if or .Values.tls.http $certificatePort -}}
{{- /* Prometheus connects to addresses, which the certificate does not name. */ -}}
{{- $host := printf "%s.%s.svc.%s" (include "fastlog.name" .) .Release.Namespace .Values.clusterDomain -}}
{{- $ca := dict "secret" (dict "name" .Values.tls.secretName "key" "ca.crt") -}}
{{- $tls = dict "scheme" "https" "tlsConfig" (dict "serverName" $host "ca" $ca) -}}
{{- if and $certificatePort (not (or ($given.tlsConfig).cert ($given.tlsConfig).certFile)) -}}
{{- $_ := set $tls.tlsConfig "cert" (dict "secret" (dict "name" .Values.tls.secretName "key" "tls.crt")) -}}
{{- $_ = set $tls.tlsConfig "keySecret" (dict "name" .Values.tls.secretName "key" "tls.key") -}}
{{- end -}}
{{- end -}}
{{- /* The alert rules and the dashboard tell clusters apart by their job. The user's rules come later, and win. */ -}}
{{- $job := printf "fastlog/%s/%s" .Release.Namespace (include "fastlog.name" .) -}}
{{- $naming := dict "action" "replace" "targetLabel" "job" "replacement" $job -}}
{{- $own := dict "port" (eq $certificatePort "9645" | ternary "https" "http") "path" "/metrics" -}}
{{- $_ := set $own "relabelings" (prepend ($given.relabelings | default list) $naming) -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "fastlog.name" . }}
  labels: {{- merge (include "fastlog.labels" . | fromYaml) .Values.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "fastlog.selector" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - {{ merge $own $given $tls | toJson }}
{{- end }}
