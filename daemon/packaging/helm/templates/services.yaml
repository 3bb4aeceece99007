{{- if and (ne .Values.service.type "ClusterIP") (not .Values.auth.enabled) }}
{{- fail (printf "invalid value service.type: a %s without a token would let anyone change the data; set auth.enabled, or use ClusterIP" .Values.service.type) }}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "trifecta.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "trifecta.labels" . | nindent 4 }}
    app.kubernetes.io/component: client
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "trifecta.selector" . | nindent 4 }}
    app.kubernetes.io/component: node
  ports:
    - {name: {{ include "trifecta.scheme" . }}, port: {{ int .Values.service.port }}, targetPort: api}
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
    app.kubernetes.io/component: node
  ports:
    - {name: api, port: 8000, targetPort: api}
