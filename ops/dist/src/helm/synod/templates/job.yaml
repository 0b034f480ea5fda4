{{- /*
A chart cannot tell a first install from one after the loss of all volumes, so this Job is off by
default. It is not a post-install hook, because helm install --wait runs hooks only after the pods
are ready. A reinstall or a rollback runs it again, which does nothing while any pod has its data.
*/}}
{{- if and .Values.bootstrap .Release.IsInstall }}
{{- /* The Job asks only the pods below replicas, so it would overlook the data of any other pod. */}}
{{- $prefix := printf "data-%s-" (include "synod.name" .) }}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- $ordinal := trimPrefix $prefix .metadata.name }}
{{- if and (hasPrefix $prefix .metadata.name) (regexMatch "^[0-9]+$" $ordinal) (ge (atoi $ordinal) (int $.Values.replicas)) }}
{{- fail (printf "the claim %s is left from an earlier cluster with more pods: raise replicas to include it, delete it, or set bootstrap=false" .metadata.name) }}
{{- end }}
{{- end -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "synod.name" . }}-bootstrap
  labels: {{- include "synod.labels" . | nindent 4 }}
spec:
  backoffLimit: 2
  template:
    metadata:
      labels:
        {{- include "synod.labels" . | nindent 8 }}
        app.kubernetes.io/component: bootstrap
    spec:
      restartPolicy: Never
      {{- include "synod.pod" . | nindent 6 }}
      containers:
        - name: bootstrap
          {{- include "synod.container" . | nindent 10 }}
          args: [bootstrap]
          envFrom: {{- include "synod.envFrom" (list . "") | nindent 12 }}
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 256Mi
          volumeMounts: {{- include "synod.volumeMounts" . | nindent 12 }}
      volumes: {{- include "synod.volumes" (list . "") | nindent 8 }}
{{- end }}
