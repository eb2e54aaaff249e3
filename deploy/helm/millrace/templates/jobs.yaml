{{- /* The number of brokers is only in these settings, so that scaling restarts no node. */}}
{{- $settings := dict "brokers" .Values.brokers.replicas "scaling" .Values.scaling }}
{{- range $component, $events := dict "pre-upgrade" "pre-upgrade,pre-rollback" "post-upgrade" "post-install,post-upgrade,post-rollback" }}
{{- $script := printf "%s.mjs" $component }}
{{- $workload := dict "root" $ "component" $component "values" $.Values.jobs "settings" $settings "scripts" (list "admin.mjs" $script) "isTrusted" true }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "millrace.metadata" $workload | nindent 2 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-weight: '-1'
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  {{- include "millrace.files" $workload | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "millrace.metadata" $workload | nindent 2 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # The scripts retry what can succeed later.
  backoffLimit: 0
  template:
    metadata:
      {{- include "millrace.podMetadata" $workload | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "millrace.podSpec" $workload | nindent 6 }}
        # Tools that render the chart themselves also run the first Job before the installation.
        - name: installed
          configMap: { name: {{ include "millrace.name" $ }}-broker, optional: true }
      containers:
        - name: millrace
          command: [node, /mnt/millrace/chart/{{ $script }}]
          {{- include "millrace.container" $workload | nindent 10 }}
            - { name: installed, mountPath: /mnt/millrace/installed, readOnly: true }
{{- end }}
