{{- /* Whoever reaches the REST API of Connect can act as its user and read its password. Policies add up, so a user's own can admit more. */}}
{{- if and .Values.connect.enabled .Values.sasl.nodeSecret }}
{{- $connect := dict "root" . "component" "connect" }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "millrace.metadata" $connect | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "millrace.labels" $connect | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ include "millrace.selectorName" . | quote }}
              app.kubernetes.io/instance: {{ quote .Release.Name }}
      ports: [{ port: 8083 }]
    # Prometheus usually runs in another namespace.
    - ports: [{ port: 9404 }]
{{- end }}
