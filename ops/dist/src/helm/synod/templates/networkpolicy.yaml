{{- if .Values.networkPolicy.enabled }}
{{- $pods := dict "podSelector" (dict "matchLabels" (include "synod.labels" . | fromYaml)) -}}
# Admits only the release's own pods, including the archiver, and the clients and admins that the values name.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "synod.name" . }}
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "synod.nodeLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from: {{ list $pods | toJson }}
      ports:
        - {protocol: UDP, port: 9000}
        - {protocol: TCP, port: 9000}
        - {protocol: TCP, port: 9001}
    {{- /* A rule with an empty list of peers would admit everybody. */}}
    {{- with .Values.networkPolicy.clients }}
    - from: {{ toJson . }}
      ports:
        - {protocol: TCP, port: 9000}
    {{- end }}
    {{- with .Values.networkPolicy.admins }}
    - from: {{ toJson . }}
      ports:
        - {protocol: TCP, port: 9001}
    {{- end }}
{{- end }}
