{{- range $group := include "trifecta.groups" . | fromJsonArray }}
{{- $search := eq $group.component "search" }}
---
# Fails the release on a bad setting or image before any node is restarted with it.
{{ include "trifecta.hook" (dict "root" $ "name" (ternary "check-search" "check-config" $search) "events" "pre-install,pre-upgrade" "weight" 0) }}
          command: [trifectad, --check-config, --listen=127.0.0.1:8000{{ if $search }}, --seeds=127.0.0.1:8001{{ end }}]
          args: {{- include "trifecta.options" (dict "root" $ "group" $group) | trim | nindent 12 }}
{{- end }}
