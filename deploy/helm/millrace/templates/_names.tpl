{{- define "millrace.name" -}}
{{- .Values.nameOverride | default (ternary .Release.Name (printf "%s-millrace" .Release.Name) (contains "millrace" .Release.Name)) -}}
{{- end }}

{{/* The end of the name of each Service in DNS. */}}
{{- define "millrace.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "millrace.bootstrap" -}}
{{ include "millrace.name" . }}.{{ include "millrace.domain" . }}:9092
{{- end }}

{{/* Selectors and claims cannot change, so these labels have no version. Takes the root and a component. */}}
{{- define "millrace.labels" -}}
app.kubernetes.io/name: millrace
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{/* Takes the root, a component and, if the name does not end with the component, a suffix. */}}
{{- define "millrace.metadata" -}}
name: {{ printf "%s%s" (include "millrace.name" .root) (ternary .suffix (printf "-%s" .component) (hasKey . "suffix")) | quote }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "millrace.labels" . | nindent 2 }}
  app.kubernetes.io/managed-by: {{ .root.Release.Service }}
  helm.sh/chart: {{ printf "millrace-%s" .root.Chart.Version | replace "+" "_" }}
{{- end }}
