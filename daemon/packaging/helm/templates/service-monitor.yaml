{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "trifecta.name" . }}
{{- if not (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1") }}
{{- fail "invalid value serviceMonitor.enabled: the cluster has no monitoring.coreos.com/v1 API; install the Prometheus Operator first, or pass --api-versions to helm template" }}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "trifecta.labels" . | nindent 4 }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      {{- include "trifecta.selector" . | nindent 6 }}
      app.kubernetes.io/component: headless
  endpoints:
    - port: api
      path: /metrics
      scheme: {{ include "trifecta.scheme" . }}
      interval: {{ .Values.serviceMonitor.interval }}
      {{- with .Values.serviceMonitor.tokenSecret }}
      authorization:
        credentials: {name: {{ quote . }}, key: read-token}
      {{- end }}
      {{- with .Values.tls.existingSecret }}
      tlsConfig:
        serverName: {{ $name }}-0.{{ include "trifecta.domain" $ }}
        ca:
          secret: {name: {{ quote . }}, key: ca.crt}
      {{- end }}
      # The alerts and the dashboard expect one job per cluster, with a name that begins with "trifecta".
      relabelings:
        - {action: replace, targetLabel: job, replacement: trifecta/{{ .Release.Namespace }}/{{ .Release.Name }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
