# Gives each pod a stable name. Peers and clients send UDP directly to the pods, on ports 9000-9033.
# Peers also connect to TCP port 9001 for crash hints.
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
    - name: http
      port: 9000
