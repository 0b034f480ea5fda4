# Gives each pod a stable name, under which peers and clients reach it directly.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "synod.name" . }}
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # A node becomes ready only after it has found its peers by their names.
  publishNotReadyAddresses: true
  selector: {{- include "synod.nodeLabels" . | nindent 4 }}
  ports:
    - {name: synod, port: 9000}
    - {name: http, port: 9001}
