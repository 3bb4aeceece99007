{{- if and .Values.auth.existingSecret (not .Values.auth.enabled) }}
{{- fail "invalid value auth.existingSecret: auth.enabled is false; enable it, or remove the Secret's name" }}
{{- end }}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $existing := (lookup "v1" "Secret" .Release.Namespace (include "trifecta.name" .)).data | default dict -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "trifecta.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "trifecta.labels" . | nindent 4 }}
data:
  {{- range list "token" "read-token" "peer-token" "search-key" }}
  {{ . }}: {{ get $existing . | default (randAlphaNum 48 | b64enc) | quote }}
  {{- end }}
  revoked-keys: {{ get $existing "revoked-keys" | default (b64enc "# One search key on each line\n") | quote }}
  scoped-tokens: {{ get $existing "scoped-tokens" | default (b64enc "# TOKEN read|write PATTERN...\n") | quote }}
{{- end }}
