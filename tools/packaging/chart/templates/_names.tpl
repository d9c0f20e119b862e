{{/* Short enough for the suffixes that this chart and Kubernetes add. */}}
{{- define "fastlog.name" -}}
{{- $derived := contains "fastlog" .Release.Name | ternary .Release.Name (print .Release.Name "-fastlog") -}}
{{- .Values.fullnameOverride | default $derived | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{- define "fastlog.selector" -}}
app.kubernetes.io/name: fastlog
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "fastlog.labels" -}}
{{ include "fastlog.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{- define "fastlog.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end -}}

{{/* A pod's host name is its own name followed by this. */}}
{{- define "fastlog.nodesDomain" -}}
{{ include "fastlog.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "fastlog.controllersCount" -}}
{{ .Values.controllers.replicas | int | default (lt (int .Values.replicas) 3 | ternary 1 3) }}
{{- end -}}

{{- define "fastlog.voters" -}}
{{- $dedicated := .Values.controllers.dedicated -}}
{{- $pods := print (include "fastlog.name" .) (ternary "-controller" "" $dedicated) -}}
{{- range $number := include "fastlog.controllersCount" . | int | until -}}
{{- if $number }},{{ end -}}
{{ ternary 1000 0 $dedicated | add $number }}@{{ $pods }}-{{ $number }}.{{ include "fastlog.nodesDomain" $ }}:9093
{{- end -}}
{{- end -}}

{{/* Where commands in the pods connect. The listener between nodes needs no login. */}}
{{- define "fastlog.internalBootstrap" -}}
{{- $port := list "connect" "done" | has .Values.tls.migration | ternary 9194 9094 -}}
{{- range $number := min 3 .Values.replicas | int | until -}}
{{- if $number }},{{ end -}}
{{ include "fastlog.name" $ }}-{{ $number }}.{{ include "fastlog.nodesDomain" $ }}:{{ $port }}
{{- end -}}
{{- end -}}

{{/* How far TLS is: "off", "on" since the installation, or a step of tls.migration. */}}
{{- define "fastlog.tlsStep" -}}
{{ .Values.tls.migration | default (empty .Values.tls.secretName | ternary "off" "on") }}
{{- end -}}

{{/* Of the ports 9093 and 9094. */}}
{{- define "fastlog.nodeProtocol" -}}
{{ eq (include "fastlog.tlsStep" .) "on" | ternary "SSL" "PLAINTEXT" }}
{{- end -}}

{{- define "fastlog.clientProtocol" -}}
{{- if .Values.sasl.mechanisms }}SASL_{{ end -}}
{{ list "on" "done" | has (include "fastlog.tlsStep" .) | ternary "SSL" "PLAINTEXT" }}
{{- end -}}

{{- define "fastlog.httpScheme" -}}
{{ if .Values.tls.http }}https{{ else }}http{{ end }}
{{- end -}}

{{/* Where metrics are read with a client certificate; empty if they are open, or clients have passwords. */}}
{{- define "fastlog.certificatePort" -}}
{{- $isOpen := eq (get .Values.config "http.metrics.anonymous" | toString | trim | lower) "true" -}}
{{- if not (or (eq .Values.tls.clientAuth "none") .Values.sasl.mechanisms $isOpen) -}}
{{ if .Values.tls.http }}9644{{ else }}9645{{ end }}
{{- end -}}
{{- end -}}

{{/* The spec of the journal's claim for a group of pods; empty for none. Values of an older chart lack `journal`. */}}
{{- define "fastlog.journalClaim" -}}
{{- $journal := .values.journal | default dict -}}
{{- if $journal.enabled -}}
{{- $requests := dict "storage" ($journal.size | default "2Gi") -}}
{{- $spec := dict "accessModes" (list "ReadWriteOnce") "resources" (dict "requests" $requests) -}}
{{- with $journal.className }}{{ $_ := set $spec "storageClassName" . }}{{ end -}}
{{- toJson $spec -}}
{{- end -}}
{{- end -}}
