{{- /* All brokers are in one StatefulSet, because two would restart two brokers at the same time. */}}
{{- $sets := dict "broker" .Values.brokers }}
{{- if .Values.controllers.separate }}
{{- $defaults := dict "storage" (dict "size" "10Gi") }}
{{- if not (hasKey .Values.controllers "resources") }}
{{- $_ := set $defaults "resources" (dict "requests" (dict "cpu" "250m" "memory" "1Gi")) }}
{{- end }}
{{- $_ := set $sets "controller" (mergeOverwrite $defaults .Values.controllers) }}
{{- end }}
{{- range $component, $values := $sets }}
{{- $isBroker := eq $component "broker" }}
{{- $hasExternal := and $isBroker (ne $.Values.external.type "") }}
{{- $settings := dict "configs" (list $.Values.config ($values.config | default dict)) "acls" $.Values.acls "rackLabel" ($values.rackLabel | default "") }}
{{- $_ := set $settings "external" (ternary (pick $.Values.external "host" "nodePort") nil $hasExternal) }}
{{- $workload := dict "root" $ "component" $component "values" $values "settings" $settings "isNode" true "isTrusted" true }}
{{- $_ := set $workload "scripts" (list "prepare-node.mjs" "format-volume.mjs" "wait-to-stop.mjs") }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "millrace.metadata" $workload | nindent 2 }}
data:
  {{- include "millrace.files" $workload | nindent 2 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "millrace.metadata" $workload | nindent 2 }}
spec:
  replicas: {{ int $values.replicas }}
  serviceName: {{ include "millrace.name" $ }}-nodes
  # No node is ready without a majority of the controllers, so they must start together. Updates still go one by one.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  selector:
    matchLabels:
      {{- include "millrace.labels" $workload | nindent 6 }}
  template:
    metadata:
      {{- include "millrace.podMetadata" $workload | nindent 6 }}
    spec:
      # The wait for a safe moment counts too. The rest is for handing over the partitions and flushing the logs.
      terminationGracePeriodSeconds: {{ add (int $.Values.safeStopTimeoutSeconds) 120 }}
      {{- include "millrace.podSpec" $workload | nindent 6 }}
      initContainers:
        - name: prepare
          command: [node, /mnt/millrace/chart/prepare-node.mjs]
          {{- include "millrace.container" $workload | nindent 10 }}
      containers:
        - name: millrace
          command: [millrace-broker, /mnt/millrace/generated/server.properties]
          {{- include "millrace.container" $workload | nindent 10 }}
          ports:
            {{- if $isBroker }}
            - { name: client, containerPort: 9092 }
            - { name: internal, containerPort: 9094 }
            {{- end }}
            {{- if or (not $isBroker) (not $.Values.controllers.separate) }}
            - { name: controller, containerPort: 9093 }
            {{- end }}
            {{- if $hasExternal }}
            - { name: external, containerPort: 9095 }
            {{- end }}
            - { name: metrics, containerPort: 9404 }
          # An update goes on only when the pod has caught up. As the readiness probe, this check would take all brokers out of the Service
          # when each lags somewhere. A restart never helps a node to catch up, so it has weeks.
          startupProbe:
            httpGet: { path: /caught-up, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1000000
          readinessProbe:
            httpGet: { path: /ready, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 4
          livenessProbe:
            httpGet: { path: /health, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          lifecycle:
            preStop:
              exec:
                command: [node, /mnt/millrace/chart/wait-to-stop.mjs, {{ int $.Values.safeStopTimeoutSeconds | quote }}]
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ quote $values.storage.size }} }
{{- if $.Values.disruptionBudget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "millrace.metadata" $workload | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "millrace.labels" $workload | nindent 6 }}
{{- end }}
{{- end }}
