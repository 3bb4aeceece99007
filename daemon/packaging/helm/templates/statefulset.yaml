{{- $name := include "trifecta.name" . -}}
{{- $address := printf "$(POD_NAME).%s:8000" (include "trifecta.domain" .) -}}
{{- range $group := include "trifecta.groups" . | fromJsonArray }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $group.name }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{- include "trifecta.labels" $ | nindent 4 }}
  annotations:
    # Read by the policy in scale-guard.yaml.
    trifecta/replicas: {{ int $group.count | quote }}
spec:
  replicas: {{ int $group.count }}
  serviceName: {{ $name }}-headless
  # A new cluster forms only when all seeds are running.
  podManagementPolicy: Parallel
  minReadySeconds: {{ int $.Values.minReadySeconds }}
  selector:
    matchLabels:
      {{- include "trifecta.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $group.component }}
  template:
    metadata:
      labels:
        {{- include "trifecta.selector" $ | nindent 8 }}
        app.kubernetes.io/component: {{ $group.component }}
        {{- with $.Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        checksum/script: {{ $.Files.Get "scripts/node.sh" | sha256sum | quote }}
        {{- with $.Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "trifecta.pod" $ | nindent 6 }}
      # After drain_wait, trifectad exits within 10 seconds.
      terminationGracePeriodSeconds: {{ add $.Values.drainWaitSeconds 15 }}
      {{- with $.Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        {{- range $key, $rule := dict "topology.kubernetes.io/zone" $.Values.spread.zones "kubernetes.io/hostname" $.Values.spread.hosts }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $rule }}
          labelSelector:
            matchLabels:
              {{- include "trifecta.selector" $ | nindent 14 }}
              app.kubernetes.io/component: {{ $group.component }}
        {{- end }}
      containers:
        - name: trifectad
          {{- include "trifecta.container" $ | nindent 10 }}
          command: [sh, /etc/trifecta/chart/node.sh]
          args: {{- include "trifecta.options" (dict "root" $ "group" $group) | trim | nindent 12 }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: TRIFECTAD_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - {name: TRIFECTAD_CLUSTER, value: {{ $name }}}
            - {name: TRIFECTAD_LISTEN, value: "{{ $.Values.listenAddress }}:8000"}
            - {name: TRIFECTAD_ADVERTISE, value: {{ quote $address }}}
            - {name: TRIFECTAD_DATA_DIR, value: /var/lib/trifecta/data}
            - {name: TRIFECTAD_DRAIN_WAIT, value: {{ int $.Values.drainWaitSeconds }}s}
            {{- if $.Values.auth.enabled }}
            - {name: TRIFECTAD_TOKEN_FILE, value: /etc/trifecta/auth/token}
            {{- else }}
            - {name: TRIFECTAD_ALLOW_ANONYMOUS, value: "true"}
            {{- end }}
            {{- if $.Values.tls.existingSecret }}
            - {name: TRIFECTAD_TLS_CERT_FILE, value: /etc/trifecta/tls/tls.crt}
            - {name: TRIFECTAD_TLS_KEY_FILE, value: /etc/trifecta/tls/tls.key}
            - {name: TRIFECTAD_TLS_CA_FILE, value: /etc/trifecta/tls/ca.crt}
            {{- end }}
            - {name: TRIFECTA_NODES, value: "{{ include "trifecta.scheme" $ }}://{{ $address }}"}
            {{- include "trifecta.clientEnv" $ | trim | nindent 12 }}
          ports:
            - {name: api, containerPort: 8000}
          readinessProbe:
            httpGet: {path: /ready, port: api, scheme: {{ include "trifecta.scheme" $ | upper }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
            {{- if semverCompare "<1.34.0-0" $.Capabilities.KubeVersion.Version }}
            # These versions ignore minReadySeconds under the Parallel policy, so the probe waits.
            successThreshold: {{ div (add $.Values.minReadySeconds 3) 2 }}
            {{- end }}
          # /live responds during recovery and joining, so there is no startup probe. The pod is
          # idle, without a daemon, while it waits for its seeds and after a decommission.
          livenessProbe:
            exec:
              command: [sh, -c, "test -e /run/trifecta/idle || healthcheck live"]
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources: {{- toYaml $group.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/trifecta}
            - {name: run, mountPath: /run/trifecta}
            - {name: chart, mountPath: /etc/trifecta/chart, readOnly: true}
            {{- include "trifecta.secretMounts" $ | trim | nindent 12 }}
      volumes:
        - name: run
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: chart
          configMap: {name: {{ $name }}}
        {{- include "trifecta.secretVolumes" (dict "root" $ "optional" false) | trim | nindent 8 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $.Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote $.Values.persistence.size }}}
{{- end }}
