{{/*
The files in /etc/fastlog. An upgrade changes them under the old pods too, which must still be able to restart and to
run their preStop hook. So each state of TLS has files of its own. Those without one in their name are for the pods of
older charts, and for commands that read server.properties.
*/}}
{{- define "fastlog.files" -}}
{{- $first := eq (include "fastlog.tlsStep" .) "on" | ternary "on" "off" -}}
{{- $steps := dict "" $first ".off" "off" ".on" "on" ".listen" "listen" ".connect" "connect" ".done" "done" -}}
{{- range $infix, $step := $steps }}
server{{ $infix }}.properties: |
  {{- include "fastlog.serverProperties" (dict "top" $ "step" $step) | nindent 2 }}
client{{ $infix }}.properties: |
  {{- include "fastlog.clientProperties" (dict "top" $ "step" $step) | nindent 2 }}
{{- end }}
{{ (.Files.Glob "files/{rack,start,stop}.sh").AsConfig }}
{{- end -}}

{{/* Of two lines with one key the later wins, so `config` comes last. */}}
{{- define "fastlog.serverProperties" -}}
{{- $values := .top.Values -}}
{{- $copies := min 3 $values.replicas -}}
default.replication.factor={{ $copies }}
min.insync.replicas={{ eq $copies 3 | ternary 2 1 }}
offsets.topic.replication.factor={{ $copies }}
transaction.state.log.replication.factor={{ $copies }}
transaction.state.log.min.isr={{ eq $copies 3 | ternary 2 1 }}
share.coordinator.state.topic.replication.factor={{ $copies }}
share.coordinator.state.topic.min.isr={{ eq $copies 3 | ternary 2 1 }}
{{- if $values.rack.enabled }}
replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
{{- end }}
{{- if ne .step "off" }}
{{ .top.Files.Get "files/tls.properties" | trim }}
ssl.client.auth={{ $values.tls.clientAuth }}
{{- if eq .step "on" }}
listener.name.internal.ssl.client.auth=required
listener.name.controller.ssl.client.auth=required
{{- else }}
listener.name.internal_tls.ssl.client.auth=required
listener.name.controller_tls.ssl.client.auth=required
{{- end }}
{{- end }}
{{- if and (list "on" "done" | has .step) (ne $values.tls.clientAuth "none") }}
listener.name.client.ssl.client.auth={{ $values.tls.clientAuth }}
listener.name.external.ssl.client.auth={{ $values.tls.clientAuth }}
{{- with include "fastlog.certificatePort" .top }}
listener.name.http.ssl.client.auth=requested
{{- /* For `fastlog debug bundle`. The node gets its addresses from start.sh. */}}
http.listeners=https://0.0.0.0:{{ . }}
{{- end }}
{{- end }}
{{- if ($values.restProxy).enabled }}
{{- $isEncrypted := list "on" "done" | has .step }}
rest.proxy.listeners={{ $isEncrypted | ternary "https" "http" }}://0.0.0.0:8082
{{- if and $isEncrypted (ne $values.tls.clientAuth "none") }}
listener.name.restproxy.ssl.client.auth={{ $values.tls.clientAuth }}
{{- end }}
{{- end }}
{{- with ($values.azure).url }}
fastlog.remote.storage.url={{ include "fastlog.propertyValue" . }}
{{- end }}
{{- with ($values.azure).identity }}
fastlog.remote.storage.azure.identity={{ . }}
{{- end }}
{{- with ($values.azure).clientId }}
fastlog.remote.storage.azure.client.id={{ include "fastlog.propertyValue" . }}
{{- end }}
{{- range $key, $value := $values.config }}
{{ $key }}={{ include "fastlog.propertyValue" $value }}
{{- end }}
{{- end -}}

{{/* A value in the syntax of a properties file, from which the node reads it back unchanged. */}}
{{- define "fastlog.propertyValue" -}}
{{- /* Through JSON, because Helm would print 1000000 as 1e+06. */ -}}
{{- $text := kindIs "string" . | ternary (toString .) (toJson .) | trim | replace "\\" "\\\\" | replace "\n" "\\n" -}}
{{- /* YAML or the node would refuse these characters, or take them for the end of a line. */ -}}
{{- range regexFindAll `[\p{Cc}\p{Zl}\p{Zp}\x{feff}\x{fffd}-\x{ffff}]` $text -1 | uniq -}}
{{- $text = replace . (eq (len .) 1 | ternary (printf "\\u00%x" .) (printf "%+q" . | trimAll "\"")) $text -}}
{{- end -}}
{{- /* Helm deletes this phrase from all that it renders. */ -}}
{{- replace "<no value>" "<no\\ value>" $text -}}
{{- end -}}

{{- define "fastlog.clientProperties" -}}
{{- if list "off" "listen" | has .step -}}
security.protocol=PLAINTEXT
{{- else -}}
security.protocol=SSL
{{ .top.Files.Get "files/tls.properties" | trim }}
{{- end -}}
{{- end -}}
