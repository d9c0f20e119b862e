{{/* The pods of brokers, or of dedicated controllers. */}}
{{- define "fastlog.pod" -}}
{{- $top := .top -}}
{{- $values := $top.Values -}}
{{- $name := include "fastlog.name" $top -}}
{{- $isBroker := eq .group.component "broker" -}}
{{- $hasRack := and $isBroker $values.rack.enabled -}}
{{- $scheme := include "fastlog.httpScheme" $top -}}
serviceAccountName: {{ $name }}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: {{ add $values.shutdown.safeWaitSeconds $values.shutdown.stopSeconds }}
securityContext: {{ toJson $values.podSecurityContext }}
nodeSelector: {{ toJson .group.values.nodeSelector }}
tolerations: {{ toJson .group.values.tolerations }}
{{- with .group.values.affinity }}
affinity: {{ toJson . }}
{{- else }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- .selector | nindent 14 }}
{{- end }}
{{- with $values.priorityClassName }}
priorityClassName: {{ . | quote }}
{{- end }}
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
topologySpreadConstraints:
  - topologyKey: {{ $values.rack.nodeLabel }}
    maxSkew: 1
    whenUnsatisfiable: {{ $values.rack.enabled | ternary "DoNotSchedule" "ScheduleAnyway" }}
    labelSelector:
      matchLabels: {{- .selector | nindent 8 }}
{{- if $hasRack }}
initContainers:
  - name: rack
    image: {{ include "fastlog.image" $top | quote }}
    imagePullPolicy: {{ $values.image.pullPolicy }}
    command: [bash, /etc/fastlog/rack.sh]
    env:
      - name: NODE_NAME
        valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
      - name: RACK_LABEL
        value: {{ $values.rack.nodeLabel | quote }}
    resources: {{ toJson .group.values.resources }}
    securityContext: {{ toJson $values.securityContext }}
    volumeMounts:
      - { name: config, mountPath: /etc/fastlog, readOnly: true }
      - { name: tmp, mountPath: /tmp }
      - { name: api, mountPath: /var/run/api, readOnly: true }
{{- end }}
containers:
  - name: fastlog
    image: {{ include "fastlog.image" $top | quote }}
    imagePullPolicy: {{ $values.image.pullPolicy }}
    command: [bash, /etc/fastlog/start.sh]
    envFrom:
      - configMapRef: { name: {{ $name }}-quorum }
      {{- with $values.envFrom }}{{ toYaml . | nindent 6 }}{{ end }}
    env:
      - name: POD_NAME
        valueFrom: { fieldRef: { fieldPath: metadata.name } }
      - name: COMPONENT
        value: {{ .group.component }}
      - name: FIRST_ID
        value: {{ .group.firstId | quote }}
      - name: NODES_DOMAIN
        value: {{ include "fastlog.nodesDomain" $top }}
      - name: NODE_PROTOCOL
        value: {{ include "fastlog.nodeProtocol" $top }}
      - name: CLIENT_PROTOCOL
        value: {{ include "fastlog.clientProtocol" $top }}
      - name: STOP_WITHOUT_IDENTITY
        value: {{ eq (toString $values.shutdown.stopWithoutIdentity) "true" | quote }}
      - name: SAFE_WAIT_SECONDS
        value: {{ $values.shutdown.safeWaitSeconds | int | quote }}
      - name: FASTLOG_BOOTSTRAP_SERVER
        value: {{ include "fastlog.internalBootstrap" $top }}
      - name: FASTLOG_COMMAND_CONFIG
        value: /etc/fastlog/client.{{ include "fastlog.tlsStep" $top }}.properties
      - name: SERVER_PROPERTIES
        value: /etc/fastlog/server.{{ include "fastlog.tlsStep" $top }}.properties
      - name: HTTP_SCHEME
        value: {{ $scheme }}
      {{- if eq (include "fastlog.certificatePort" $top) "9645" }}
      - name: HTTPS_PORT
        value: "9645"
      {{- end }}
      {{- with $values.tls.migration }}
      - name: TLS_MIGRATION
        value: {{ . }}
      {{- end }}
      {{- if include "fastlog.journalClaim" .group }}
      - name: JOURNAL_FOLDER
        value: /var/lib/fastlog-journal
      {{- end }}
      - name: KRB5RCACHEDIR
        value: /tmp
      {{- if $values.tls.secretName }}
      - name: TLS_FOLDER
        value: /var/run/tls
      {{- end }}
      {{- if and $isBroker $values.sasl.mechanisms }}
      - name: SASL_MECHANISMS
        value: {{ join "," $values.sasl.mechanisms }}
      {{- end }}
      {{- if and $isBroker ($values.singleSignOn).issuerUrl }}
      {{- include "fastlog.signOnVariables" $values | nindent 6 }}
      {{- end }}
      {{- if and $isBroker $values.external.enabled }}
      - name: EXTERNAL_HOST
        {{- with $values.external.host }}
        value: {{ . | quote }}
        {{- else }}
        valueFrom: { fieldRef: { fieldPath: status.hostIP } }
        {{- end }}
      {{- if eq $values.external.type "NodePort" }}
      - name: EXTERNAL_FIRST_PORT
        value: {{ $values.external.firstNodePort | quote }}
      {{- else }}
      - name: EXTERNAL_PORT
        value: {{ $values.external.port | quote }}
      {{- end }}
      {{- end }}
      {{- if and $isBroker ($values.azure).secretName }}
      {{- range $variable, $key := dict "ACCOUNT_KEY" "accountKey" "SAS_TOKEN" "sasToken" }}
      - name: KAFKA_FASTLOG_REMOTE_STORAGE_AZURE_{{ $variable }}
        valueFrom: { secretKeyRef: { name: {{ quote $values.azure.secretName }}, key: {{ $key }}, optional: true } }
      {{- end }}
      {{- end }}
      {{- with $values.env }}{{ toYaml . | nindent 6 }}{{ end }}
    ports:
      - { name: http, containerPort: 9644 }
      {{- if eq (include "fastlog.certificatePort" $top) "9645" }}
      - { name: https, containerPort: 9645 }
      {{- end }}
      - { name: controller, containerPort: 9093 }
      {{- if $isBroker }}
      - { name: client, containerPort: 9092 }
      - { name: internal, containerPort: 9094 }
      {{- if ($values.restProxy).enabled }}
      - { name: rest-proxy, containerPort: 8082 }
      {{- end }}
      {{- if $values.external.enabled }}
      - { name: external, containerPort: 9095 }
      {{- end }}
      {{- end }}
      {{- if $values.tls.migration }}
      - { name: controller-tls, containerPort: 9193 }
      - { name: internal-tls, containerPort: 9194 }
      {{- end }}
    # No other probe runs before this one passes, so it waits only until the node has opened its logs and joined.
    startupProbe:
      httpGet: { path: /healthz, port: http, scheme: {{ upper $scheme }} }
      periodSeconds: 2
      timeoutSeconds: 2
      failureThreshold: {{ div (($values.startup).joinSeconds | default 3600) 2 }}
      terminationGracePeriodSeconds: {{ int $values.shutdown.stopSeconds }}
    # A new pod is ready only when its replicas have caught up, so updates and evictions wait for that.
    readinessProbe:
      httpGet: { path: "/in-sync?scope=node", port: http, scheme: {{ upper $scheme }} }
      periodSeconds: 5
      timeoutSeconds: 5
    livenessProbe:
      httpGet: { path: /healthz, port: http, scheme: {{ upper $scheme }} }
      # A node that hangs would otherwise get the pod's long grace period.
      terminationGracePeriodSeconds: {{ int $values.shutdown.stopSeconds }}
      periodSeconds: 10
      timeoutSeconds: 10
      failureThreshold: 6
    lifecycle:
      preStop:
        exec:
          command: [bash, /etc/fastlog/stop.sh]
    resources: {{ toJson .group.values.resources }}
    securityContext: {{ toJson $values.securityContext }}
    volumeMounts:
      - { name: data, mountPath: /var/lib/fastlog }
      {{- if include "fastlog.journalClaim" .group }}
      - { name: journal, mountPath: /var/lib/fastlog-journal }
      {{- end }}
      - { name: config, mountPath: /etc/fastlog, readOnly: true }
      - { name: tmp, mountPath: /tmp }
      {{- if $values.tls.secretName }}
      - { name: tls, mountPath: /var/run/tls, readOnly: true }
      {{- end }}
      {{- with $values.volumeMounts }}{{ toYaml . | nindent 6 }}{{ end }}
volumes:
  - name: config
    configMap: { name: {{ $name }} }
  # In memory, because it holds a copy of the private key.
  - name: tmp
    emptyDir: { medium: Memory, sizeLimit: 64Mi }
  {{- with $values.tls.secretName }}
  - name: tls
    secret:
      secretName: {{ . | quote }}
      items:
        - { key: tls.crt, path: tls.crt }
        - { key: tls.key, path: tls.key }
        - { key: ca.crt, path: ca.crt }
  {{- end }}
  {{- if $hasRack }}
  # Only the init container gets a token.
  - name: api
    projected:
      sources:
        - serviceAccountToken: { path: token, expirationSeconds: 600 }
        - configMap: { name: kube-root-ca.crt }
  {{- end }}
  {{- with $values.volumes }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end -}}
