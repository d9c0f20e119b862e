{{/* These are variables, because old pods read the new server.properties too, and may lack OAUTHBEARER. */}}
{{- define "fastlog.signOnVariables" -}}
- name: FASTLOG_HTTP_CONSOLE
  value: {{ dig "http.console" "on" .config | include "fastlog.variableValue" }}
- name: FASTLOG_HTTP_CONSOLE_OIDC_ISSUER_URL
  value: {{ .singleSignOn.issuerUrl | include "fastlog.variableValue" }}
- name: FASTLOG_HTTP_CONSOLE_OIDC_BASE_URL
  value: {{ required "singleSignOn needs baseUrl" .singleSignOn.baseUrl | include "fastlog.variableValue" }}
- name: FASTLOG_HTTP_CONSOLE_OIDC_CLIENT_ID
  value: {{ required "singleSignOn needs clientId" .singleSignOn.clientId | include "fastlog.variableValue" }}
{{- with .singleSignOn.scopes }}
- name: FASTLOG_HTTP_CONSOLE_OIDC_SCOPES
  value: {{ join "," . | include "fastlog.variableValue" }}
{{- end }}
{{- with .singleSignOn.secretName }}
- name: FASTLOG_HTTP_CONSOLE_OIDC_CLIENT_SECRET
  valueFrom: { secretKeyRef: { name: {{ quote . }}, key: client-secret } }
{{- end }}
{{- end -}}

{{/* In a variable's value, Kubernetes expands $(NAME), and reads $$ as $. */}}
{{- define "fastlog.variableValue" -}}
{{ toString . | replace "$" "$$" | quote }}
{{- end -}}
