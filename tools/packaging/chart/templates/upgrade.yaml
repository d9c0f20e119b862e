{{- /* Holds an upgrade against the pods that run. `helm template` finds none, and so checks nothing. */ -}}
{{- $values := .Values -}}
{{- $pods := list -}}
{{- if and .Release.IsUpgrade (not $values.skipUpgradeChecks) -}}
  {{- range (lookup "v1" "Pod" .Release.Namespace "").items -}}
    {{- if eq (toString .spec.subdomain) (print (include "fastlog.name" $) "-nodes") -}}
      {{- $pods = append $pods . -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- $step := include "fastlog.tlsStep" . -}}
{{- $neighbours := dict "off" (list "listen") "listen" (list "off" "connect") "connect" (list "listen" "done")
  "done" (list "connect") "on" list -}}
{{- $down := list -}}
{{- $impatient := list -}}
{{- $leaving := list -}}
{{- range $pods -}}
  {{- $pod := .metadata.name -}}
  {{- $env := dict -}}
  {{- range .spec.containers }}{{ range .env }}{{ $_ := set $env .name .value }}{{ end }}{{ end -}}
  {{- $its := $env.TLS_MIGRATION | default (eq $env.NODE_PROTOCOL "SSL" | ternary "on" "off") -}}
  {{- if and (gt (len $pods) 1) (ne $its $step) (not (get $neighbours $step | has $its)) -}}
    {{- fail (print "TLS is '" $its "' in " $pod ", which could not talk to pods where it is '" $step "': "
      (eq $its "on" | ternary "keep tls.secretName, and leave tls.migration empty"
      "set tls.migration to listen, connect and done in turn, let each rollout finish, and keep it at done")) -}}
  {{- end -}}

  {{- $isReady := false -}}
  {{- range .status.conditions }}{{ if eq .type "Ready" }}{{ $isReady = eq .status "True" }}{{ end }}{{ end -}}
  {{- if not $isReady -}}
    {{- $down = append $down $pod -}}
  {{- else if lt (int $env.SAFE_WAIT_SECONDS) 3600 -}}
    {{- $impatient = append $impatient $pod -}}
  {{- end -}}

  {{- $number := splitList "-" $pod | last -}}
  {{- if and (eq $env.COMPONENT "broker") (ge (int $number) (int $values.replicas)) -}}
    {{- $leaving = append $leaving $number -}}
  {{- end -}}
{{- end -}}

{{- /* Kubernetes deletes the last pod whatever the state of the others, and only its preStop hook holds it back. */ -}}
{{- if and $down $impatient -}}
  {{- fail (print (first $down) " is not ready, and " (last $impatient) " would wait less than an hour for it before "
    "it stops too: bring it back first, or accept an outage with skipUpgradeChecks=true") -}}
{{- end -}}

{{- if $leaving -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "fastlog.name" . }}-drain-check
  # Not the nodes' labels, which would put it behind their Service.
  labels:
    app.kubernetes.io/name: fastlog-drain-check
    app.kubernetes.io/instance: {{ .Release.Name | quote }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "fastlog.name" . }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext: {{ toJson $values.podSecurityContext }}
  nodeSelector: {{ toJson $values.nodeSelector }}
  tolerations: {{ toJson $values.tolerations }}
  imagePullSecrets: [{{ range $values.image.pullSecrets }}{ name: {{ quote . }} }, {{ end }}]
  containers:
    - name: check
      image: {{ include "fastlog.image" . | quote }}
      imagePullPolicy: {{ $values.image.pullPolicy }}
      # A hook runs before the ConfigMap is upgraded, so it brings its script and its properties along.
      command: {{ concat (list "bash" "-c" (.Files.Get "files/drained.sh") "drained.sh") $leaving | toJson }}
      env:
        - name: FASTLOG_BOOTSTRAP_SERVER
          value: {{ include "fastlog.internalBootstrap" . }}
        - name: CLIENT_PROPERTIES
          value: {{ include "fastlog.clientProperties" (dict "top" . "step" $step) | toJson }}
      resources: {{ toJson $values.controllers.resources }}
      securityContext: {{ toJson $values.securityContext }}
      volumeMounts:
        - { name: tmp, mountPath: /tmp }
        {{- if $values.tls.secretName }}
        - { name: tls, mountPath: /var/run/tls, readOnly: true }
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: { medium: Memory, sizeLimit: 64Mi }
    {{- with $values.tls.secretName }}
    - name: tls
      secret: { secretName: {{ quote . }} }
    {{- end }}
{{- end }}
