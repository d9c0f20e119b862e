{{- /* Mistakes that the schema of the values cannot tell. */ -}}
{{- $values := .Values -}}
{{- if and (not $values.controllers.dedicated) (gt (int (include "fastlog.controllersCount" .)) (int $values.replicas)) -}}
{{- fail "controllers.replicas is above replicas: add brokers, or set controllers.dedicated" -}}
{{- end -}}
{{- if and $values.external.enabled (eq $values.external.type "LoadBalancer") -}}
{{- if or (not $values.external.host) (and (gt (int $values.replicas) 1) (not (contains "{id}" $values.external.host))) -}}
{{- fail "external.host must name each broker's load balancer, as in kafka-{id}.example.com" -}}
{{- end -}}
{{- end -}}
{{- if and $values.sasl.mechanisms (not $values.tls.secretName) -}}
{{- fail "sasl.mechanisms needs tls.secretName: without it, anyone could use the listeners between nodes" -}}
{{- end -}}
{{- if and (ne $values.tls.clientAuth "none") (not $values.tls.secretName) -}}
{{- fail "tls.clientAuth needs tls.secretName" -}}
{{- end -}}
{{- if and (or $values.tls.http $values.tls.migration) (not $values.tls.secretName) -}}
{{- fail "tls.http and tls.migration need tls.secretName" -}}
{{- end -}}
{{- if list "listen" "connect" | has $values.tls.migration -}}
{{- if or $values.sasl.mechanisms (ne $values.tls.clientAuth "none") -}}
{{- fail "sasl.mechanisms and tls.clientAuth need tls.migration=done: until then, clients connect without TLS" -}}
{{- end -}}
{{- end -}}
{{- with $values.azure -}}
{{- if and (not .url) (or .secretName .identity) -}}
{{- fail "azure.secretName and azure.identity need azure.url" -}}
{{- else if and .url (eq (empty .secretName) (empty .identity)) -}}
{{- fail "azure.url needs either azure.secretName or azure.identity" -}}
{{- else if and .clientId (not .identity) -}}
{{- fail "azure.clientId needs azure.identity" -}}
{{- else if and (eq (.identity | default "") "workload") (not .clientId) -}}
{{- fail "azure.identity=workload needs azure.clientId" -}}
{{- end -}}
{{- end -}}
