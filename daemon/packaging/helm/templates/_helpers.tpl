{{/* Short enough for the suffixes of Services, Jobs and pod labels. */}}
{{- define "trifecta.name" -}}
{{- $name := contains "trifecta" .Release.Name | ternary .Release.Name (print .Release.Name "-trifecta") -}}
{{- if or (gt (len $name) 50) (not (regexMatch "^[a-z][-a-z0-9]*$" $name)) -}}
{{- fail (printf "invalid release name: %q cannot name a Service; use at most 41 lower-case letters, digits and dashes, beginning with a letter" .Release.Name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* The groups of pods, as JSON: the replicas, and the search nodes if there are any. */}}
{{- define "trifecta.groups" -}}
{{- $name := include "trifecta.name" . -}}
{{- $groups := list (dict "component" "node" "name" $name "count" .Values.replicas "path" ""
      "config" .Values.config "resources" .Values.resources "service" .Values.service) -}}
{{- if .Values.searchReplicas -}}
{{- if gt (len $name) 45 -}}
{{- fail (printf "invalid value searchReplicas: %s-search is too long to name a StatefulSet; use a release name of at most 36 characters" $name) -}}
{{- end -}}
{{- $search := required "missing value search: the release has the values of an older chart; upgrade with --reset-then-reuse-values" .Values.search -}}
{{- $config := dict -}}
{{- range list .Values.config $search.config -}}
{{- range $key, $value := . }}{{ $_ := set $config (replace "-" "_" $key) $value }}{{ end -}}
{{- end -}}
{{- $groups = append $groups (dict "component" "search" "name" (print $name "-search") "count" .Values.searchReplicas
      "path" "search." "config" $config "resources" ($search.resources | default .Values.resources) "service" $search.service) -}}
{{- end -}}
{{- toJson $groups -}}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "trifecta.domain" -}}
{{ include "trifecta.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The first three pods, separated by commas. */}}
{{- define "trifecta.seeds" -}}
{{- range $i := until (int (min 3 .Values.replicas)) -}}
{{ if $i }},{{ end }}{{ include "trifecta.name" $ }}-{{ $i }}.{{ include "trifecta.domain" $ }}:8000
{{- end -}}
{{- end }}

{{- define "trifecta.scheme" -}}
{{ if .Values.tls.existingSecret }}https{{ else }}http{{ end }}
{{- end }}

{{- define "trifecta.authSecret" -}}
{{ .Values.auth.existingSecret | default (include "trifecta.name" .) }}
{{- end }}

{{- define "trifecta.selector" -}}
app.kubernetes.io/name: trifecta
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "trifecta.labels" -}}
{{ include "trifecta.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* A group's settings and its Service's names, as options of trifectad. Takes the keys `root` and `group`. */}}
{{- define "trifecta.options" -}}
{{- $tls := "tls.existingSecret" -}}
{{- $auth := "auth.existingSecret" -}}
{{- $managed := dict "listen" "listenAddress" "advertise" "clusterDomain" "seeds" "replicas"
      "data_dir" "persistence" "drain_wait" "drainWaitSeconds" "token_file" $auth "scoped_token_file" $auth
      "read_token_file" $auth "peer_token_file" $auth "search_key_file" $auth "revoked_key_file" $auth
      "tls_cert_file" $tls "tls_certificate_file" $tls "tls_key_file" $tls "tls_ca_file" $tls
      "role" "searchReplicas" "allow_anonymous" "auth.enabled" -}}
{{- if eq .group.component "search" }}
- "--role=search"
{{- else -}}
{{- $_ := set $managed "mirror" "search.config.mirror" -}}
{{- end -}}
{{- $qualified := printf "%s.%s" .group.name .root.Release.Namespace -}}
{{- $hosts := list .group.name $qualified (print $qualified ".svc") (print $qualified ".svc." .root.Values.clusterDomain) -}}
{{- range $key, $value := .group.config -}}
{{- $setting := replace "-" "_" $key -}}
{{- if hasKey $managed $setting -}}
{{- fail (printf "invalid value %sconfig.%s: the chart manages this setting; remove it, and use the value %s" $.group.path $key (get $managed $setting)) -}}
{{- end -}}
{{- if kindIs "slice" $value }}{{ $value = join "," $value }}{{ end -}}
{{- if kindIs "float64" $value }}{{ $value = int64 $value }}{{ end -}}
{{- if eq $setting "allow_hosts" -}}
{{- $hosts = append $hosts $value -}}
{{- else }}
- {{ printf "--%s=%v" (replace "_" "-" $key) $value | replace "$" "$$" | quote }}
{{- end -}}
{{- end }}
- {{ print "--allow-hosts=" (compact $hosts | join ",") | quote }}
{{- end }}

{{/* What the nodes' pods and the hooks' pods have in common. */}}
{{- define "trifecta.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
{{- range . }}
  - name: {{ quote . }}
{{- end }}
{{- end }}
{{- range $key := list "priorityClassName" "nodeSelector" "tolerations" }}
{{- with get $.Values $key }}
{{ dict $key . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{- define "trifecta.container" -}}
{{- $repository := required "missing value image.repository: there is no public image; build and push one as docs/operate/kubernetes.md describes, and set its name" .Values.image.repository -}}
{{- if regexMatch "[:@][^/]*$" $repository -}}
{{- fail (printf "invalid value image.repository: %q includes a tag or digest; move that to image.tag" $repository) -}}
{{- end -}}
image: {{ printf "%s:%s" $repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The CLI's credentials, the mounts that hold them, and their volumes. */}}
{{- define "trifecta.clientEnv" -}}
{{- if .Values.auth.enabled }}
- {name: TRIFECTA_TOKEN_FILE, value: /etc/trifecta/auth/token}
{{- end }}
{{- if .Values.tls.existingSecret }}
- {name: TRIFECTA_CA_FILE, value: /etc/trifecta/tls/ca.crt}
{{- end }}
{{- end }}

{{- define "trifecta.secretMounts" -}}
{{- if .Values.auth.enabled }}
- {name: auth, mountPath: /etc/trifecta/auth, readOnly: true}
{{- end }}
{{- if .Values.tls.existingSecret }}
- {name: tls, mountPath: /etc/trifecta/tls, readOnly: true}
{{- end }}
{{- end }}

{{/* Takes the keys `root` and `optional`. The mode is 0440. */}}
{{- define "trifecta.secretVolumes" -}}
{{- if .root.Values.auth.enabled }}
- name: auth
  secret: {secretName: {{ include "trifecta.authSecret" .root | quote }}, defaultMode: 288, optional: {{ .optional }}}
{{- end }}
{{- with .root.Values.tls.existingSecret }}
- name: tls
  secret: {secretName: {{ quote . }}, defaultMode: 288, optional: {{ $.optional }}}
{{- end }}
{{- end }}

{{/* A hook's Job, up to its only container. Takes the keys `root`, `name`, `events` and `weight`. */}}
{{- define "trifecta.hook" -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "trifecta.name" .root }}-{{ .name }}
  namespace: {{ .root.Release.Namespace | quote }}
  labels: {{- include "trifecta.labels" .root | nindent 4 }}
  annotations:
    helm.sh/hook: {{ .events }}
    helm.sh/hook-weight: {{ quote .weight }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "trifecta.selector" .root | nindent 8 }}
        app.kubernetes.io/component: {{ .name }}
    spec:
      restartPolicy: Never
      {{- include "trifecta.pod" .root | nindent 6 }}
      containers:
        - name: {{ .name }}
          {{- include "trifecta.container" .root | nindent 10 }}
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {cpu: 500m, memory: 256Mi}
{{- end }}
