{{- range $group := include "trifecta.groups" . | fromJsonArray }}
{{- if and (ne $group.service.type "ClusterIP") (not $.Values.auth.enabled) }}
{{- fail (printf "invalid value %sservice.type: a %s without a token would let anyone change the data; set auth.enabled, or use ClusterIP" $group.path $group.service.type) }}
{{- end }}
{{- if and (eq $group.service.type "ClusterIP") $group.service.externalTrafficPolicy }}
{{- fail (printf "invalid value %sservice.externalTrafficPolicy: a ClusterIP has no external traffic; remove it, or use NodePort or LoadBalancer" $group.path) }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $group.name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "trifecta.labels" $ | nindent 4 }}
    app.kubernetes.io/component: {{ eq $group.component "search" | ternary "search" "client" }}
  {{- with $group.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $group.service.type }}
  {{- with $group.service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- with $group.service.sessionAffinity }}
  sessionAffinity: {{ . }}
  {{- end }}
  selector:
    {{- include "trifecta.selector" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $group.component }}
  ports:
    - {name: {{ include "trifecta.scheme" $ }}, port: {{ int $group.service.port }}, targetPort: api}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "trifecta.name" . }}-headless
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "trifecta.labels" . | nindent 4 }}
    app.kubernetes.io/component: headless
spec:
  clusterIP: None
  # A node becomes ready only after its peers have reached it by name.
  publishNotReadyAddresses: true
  selector:
    {{- include "trifecta.selector" . | nindent 4 }}
    {{- /* Search nodes share the domain, and so the certificate. The hooks' pods have no port. */}}
    {{- if not .Values.searchReplicas }}
    app.kubernetes.io/component: node
    {{- end }}
  ports:
    - {name: api, port: 8000, targetPort: api}
