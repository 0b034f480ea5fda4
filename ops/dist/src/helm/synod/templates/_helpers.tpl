{{/* The name of the StatefulSet and the Service. It leaves room for suffixes. */}}
{{- define "synod.name" -}}
{{- ternary .Release.Name (printf "%s-synod" .Release.Name) (contains "synod" .Release.Name) | trunc 50 | trimSuffix "-" -}}
{{- end }}

{{/* The part of a node's address that follows its pod's name. */}}
{{- define "synod.addressSuffix" -}}
.{{ include "synod.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:9000
{{- end }}

{{- define "synod.labels" -}}
app.kubernetes.io/name: synod
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selects the nodes' pods, but not those of the bootstrap Job and the archiver. */}}
{{- define "synod.nodeLabels" -}}
{{ include "synod.labels" . }}
app.kubernetes.io/component: node
{{- end }}

{{/* All settings except members, as environment variables. */}}
{{- define "synod.settings" -}}
{{- $settings := dict
  "cluster.id" .Values.clusterId
  "bind.address" "0.0.0.0"
  "data.dir" "/var/lib/synod/data"
  "admin.read.token.file" "/etc/synod/read.token" }}
SYNOD_IDENTITY: /etc/synod
{{- range $name, $value := mergeOverwrite $settings .Values.settings }}
{{- /* Helm reads every number as a float, and would print a large one with an exponent. */}}
SYNOD_{{ $name | upper | replace "." "_" }}: {{ kindIs "float64" $value | ternary (int64 $value) $value | quote }}
{{- end }}
{{- end }}

{{/* The fields that all pods share. */}}
{{- define "synod.pod" -}}
automountServiceAccountToken: false
# The variables of a Service named synod would look like settings.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "synod.container" -}}
image: "{{ .Values.image.repository }}:{{ kindIs "float64" .Values.image.tag | ternary (int64 .Values.image.tag) .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* Takes the context and the name of a Secret with further variables, which may be empty. */}}
{{- define "synod.envFrom" -}}
- configMapRef:
    name: {{ include "synod.name" (first .) }}
{{- with last . }}
# A node that has its data must start even if this Secret is gone.
- secretRef:
    name: {{ . | quote }}
    optional: true
{{- end }}
{{- end }}

{{/* These two take the name of the store's Secret, which may be empty, and mount its keys as files. */}}
{{- define "synod.storeMount" -}}
{{- if . -}}
- {name: store, mountPath: /etc/synod-store, readOnly: true}
{{- end }}
{{- end }}

{{- define "synod.storeVolume" -}}
{{- with . -}}
- {name: store, secret: {secretName: {{ . | quote }}, optional: true}}
{{- end }}
{{- end }}

{{/* The variables of a node and of its restore. */}}
{{- define "synod.nodeEnv" -}}
- name: POD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
- name: SYNOD_ADDRESS
  value: $(POD_NAME){{ include "synod.addressSuffix" . }}
- name: SYNOD_TLS_CERTIFICATE_FILE
  value: /etc/synod/$(POD_NAME).crt
- name: SYNOD_TLS_KEY_FILE
  value: /etc/synod/$(POD_NAME).key
- name: SYNOD_TLS_CA_FILE
  value: /etc/synod/ca.crt
- name: SYNOD_JAVA_OPTS
  value: {{ .Values.javaOptions | quote }}
{{- with .Values.env }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Takes the context and the suffix of the name of the Secret with the certificates. */}}
{{- define "synod.volumes" -}}
# Native libraries are unpacked here, and a backup or an archiver keeps a snapshot here.
- name: tmp
  emptyDir: {}
- name: secrets
  secret:
    secretName: {{ print ((first .).Values.secret | default (include "synod.name" (first .))) (last .) | quote }}
    # The files belong to root and fsGroup. The node refuses them if others can read them.
    defaultMode: 0440
{{- end }}

{{- define "synod.volumeMounts" -}}
- name: tmp
  mountPath: /tmp
- name: secrets
  mountPath: /etc/synod
  readOnly: true
{{- end }}
