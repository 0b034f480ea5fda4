apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "synod.name" . }}
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "synod.nodeLabels" . | nindent 6 }}
