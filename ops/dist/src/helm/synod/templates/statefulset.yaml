{{- $name := include "synod.name" . }}
{{- $apart := dict "topologyKey" .Values.topologyKey "labelSelector" (dict "matchLabels" (include "synod.nodeLabels" . | fromYaml)) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ int .Values.replicas }}
  # No pod becomes ready without a quorum, so the pods must not wait for each other.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ .Values.updateStrategy }}
  selector:
    matchLabels: {{- include "synod.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "synod.nodeLabels" . | nindent 8 }}
      annotations:
        # This omits members, so that a change of replicas restarts no pod.
        checksum/settings: {{ include "synod.settings" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "synod.pod" . | nindent 6 }}
      # The JVM is process 1. On SIGTERM a leader transfers leadership, so no preStop hook is needed.
      terminationGracePeriodSeconds: 40
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: {{- list $apart | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{- toYaml $apart | nindent 16 }}
          {{- end }}
      {{- if .Values.restore.from }}
      # This keeps its result only if the bootstrap finds all pods without data. A pod that loses
      # its volume later is therefore never restored, which would make it forget its votes.
      initContainers:
        - name: restore
          {{- include "synod.container" . | nindent 10 }}
          args: {{ concat (list "restore" "--supervised" "--from" .Values.restore.from) .Values.restore.args | toJson }}
          envFrom: {{- include "synod.envFrom" (list . .Values.restore.secret) | nindent 12 }}
          env: {{- include "synod.nodeEnv" . | nindent 12 }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            {{- include "synod.volumeMounts" . | nindent 12 }}
            - name: data
              mountPath: /var/lib/synod
            {{- include "synod.storeMount" .Values.restore.secret | nindent 12 }}
            {{- if .Values.restore.claim }}
            - name: archive
              mountPath: /archive
              readOnly: true
            {{- end }}
      {{- end }}
      containers:
        - name: node
          {{- include "synod.container" . | nindent 10 }}
          args: {{ concat (list "node" "--supervised" "--stay-if-removed") .Values.args | toJson }}
          envFrom: {{- include "synod.envFrom" (list . "") | nindent 12 }}
          env: {{- include "synod.nodeEnv" . | nindent 12 }}
          ports:
            - {name: synod, containerPort: 9000}
            - {name: replication, containerPort: 9000, protocol: UDP}
            - {name: http, containerPort: 9001}
          # A node is alive while it recovers its journal or waits to be added, however long that takes.
          startupProbe:
            httpGet: {path: /health, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /health, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            {{- include "synod.volumeMounts" . | nindent 12 }}
            - name: data
              mountPath: /var/lib/synod
            - name: shm
              mountPath: /dev/shm
      volumes:
        {{- include "synod.volumes" (list . "") | nindent 8 }}
        {{- include "synod.storeVolume" (and .Values.restore.from .Values.restore.secret) | nindent 8 }}
        {{- if and .Values.restore.from .Values.restore.claim }}
        - name: archive
          persistentVolumeClaim:
            claimName: {{ .Values.restore.claim | quote }}
            readOnly: true
        {{- end }}
        - name: shm
          emptyDir:
            medium: Memory
            sizeLimit: {{ .Values.sharedMemory }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
