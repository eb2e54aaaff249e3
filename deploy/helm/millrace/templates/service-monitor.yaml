{{- if .Values.serviceMonitor.enabled }}
{{- range $component, $port := dict "nodes" "metrics" "connect" "metrics" "registry" "http" }}
{{- if or (eq $component "nodes") (get $.Values $component | default dict).enabled }}
{{- $workload := dict "root" $ "component" $component }}
{{- $metadata := include "millrace.metadata" $workload | fromYaml }}
{{- $_ := mergeOverwrite $metadata.labels $.Values.serviceMonitor.labels }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- toYaml $metadata | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "millrace.labels" $workload | nindent 6 }}
  endpoints:
    - port: {{ $port }}
      path: /metrics
      interval: {{ $.Values.serviceMonitor.interval }}
      # The alerts in docs/monitoring/rules.yml keep clusters apart by this label, and expect the job of the nodes.
      relabelings:
        - { action: replace, targetLabel: cluster, replacement: {{ printf "%s/%s" $.Release.Namespace $.Release.Name | quote }} }
        {{- if eq $component "nodes" }}
        - { action: replace, targetLabel: job, replacement: kafka }
        {{- end }}
{{- end }}
{{- end }}
{{- end }}
