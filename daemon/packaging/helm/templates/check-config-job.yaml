# Fails the release on a bad setting or image before any node is restarted with it.
{{ include "trifecta.hook" (dict "root" . "name" "check-config" "events" "pre-install,pre-upgrade" "weight" 0) }}
          command: [trifectad, --check-config, --listen=127.0.0.1:8000]
          args: {{- include "trifecta.options" . | trim | nindent 12 }}
