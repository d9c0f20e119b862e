{{- $name := include "fastlog.name" . -}}
# Where clients connect first.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "fastlog.labels" . | nindent 4 }}
spec:
  selector: {{- include "fastlog.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - { name: tcp-client, port: 9092, targetPort: client }
    {{- if (.Values.restProxy).enabled }}
    - { name: rest-proxy, port: 8082, targetPort: rest-proxy }
    {{- end }}
---
# Gives each pod its host name. Nodes must find each other before they are ready, and while they stop.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "fastlog.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "fastlog.selector" . | nindent 4 }}
  ports:
    - { name: tcp-client, port: 9092 }
    - { name: tcp-controller, port: 9093 }
    - { name: tcp-internal, port: 9094 }
    - { name: http, port: 9644{{ if .Values.tls.http }}, appProtocol: https{{ end }} }
    {{- if eq (include "fastlog.certificatePort" .) "9645" }}
    - { name: https, port: 9645, appProtocol: https }
    {{- end }}
    {{- if .Values.tls.migration }}
    - { name: tcp-controller-tls, port: 9193 }
    - { name: tcp-internal-tls, port: 9194 }
    {{- end }}
{{- $external := .Values.external }}
{{- range $id := ternary (int .Values.replicas) 0 $external.enabled | until }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $id }}-external
  labels: {{- include "fastlog.labels" $ | nindent 4 }}
  annotations: {{ toJson $external.annotations | replace "{id}" (toString $id) }}
spec:
  type: {{ $external.type }}
  # A broker leads partitions before it is ready, and until it has stopped.
  publishNotReadyAddresses: true
  selector: {{- include "fastlog.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $id }}
  ports:
    - name: tcp-external
      port: {{ $external.port }}
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.firstNodePort $id }}
      {{- end }}
  {{- if eq $external.type "LoadBalancer" }}
  loadBalancerSourceRanges: {{ toJson $external.sourceRanges }}
  {{- end }}
{{- end }}
