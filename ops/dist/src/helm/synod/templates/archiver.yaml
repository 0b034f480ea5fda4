{{- if .Values.archiver.to }}
{{- $labels := printf "%s\napp.kubernetes.io/component: archiver" (include "synod.labels" .) -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "synod.name" . }}-archiver
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  replicas: 1
  # Two archivers are harmless, but only one host may be able to mount the claim.
  strategy:
    type: {{ empty .Values.archiver.claim | ternary "RollingUpdate" "Recreate" }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "synod.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 40
      # There are no probes: the archiver waits for a cluster or a store that is down, and the
      # nodes report its lag.
      containers:
        - name: archiver
          {{- include "synod.container" . | nindent 10 }}
          args: {{ concat (list "archive" "run" "--to" .Values.archiver.to) .Values.archiver.args | toJson }}
          envFrom: {{- include "synod.envFrom" (list . .Values.archiver.secret) | nindent 12 }}
          env:
            - name: SYNOD_TOOL_OPTS
              value: {{ .Values.archiver.javaOptions | quote }}
            {{- with .Values.archiver.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          resources: {{- toYaml .Values.archiver.resources | nindent 12 }}
          volumeMounts:
            {{- include "synod.volumeMounts" . | nindent 12 }}
            {{- include "synod.storeMount" .Values.archiver.secret | nindent 12 }}
            {{- if .Values.archiver.claim }}
            - name: archive
              mountPath: /archive
            {{- end }}
      volumes:
        {{- include "synod.volumes" (list . "-archiver") | nindent 8 }}
        {{- include "synod.storeVolume" .Values.archiver.secret | nindent 8 }}
        {{- with .Values.archiver.claim }}
        - name: archive
          persistentVolumeClaim:
            claimName: {{ . | quote }}
        {{- end }}
{{- end }}
