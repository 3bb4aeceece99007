{{- if .Values.podDisruptionBudget.enabled -}}
{{- range $group := include "trifecta.groups" . | fromJsonArray }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $group.name }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "trifecta.labels" $ | nindent 4 }}
spec:
  maxUnavailable: {{ int $.Values.podDisruptionBudget.maxUnavailable }}
  selector:
    matchLabels:
      {{- include "trifecta.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $group.component }}
{{- end }}
{{- end }}
