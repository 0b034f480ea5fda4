{{- if not .Values.existingSecret }}
{{- $name := include "synod.name" . }}
{{- $existing := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "synod.labels" . | nindent 4 }}
  annotations:
    # The volumes outlive the release, and clients still have these keys.
    helm.sh/resource-policy: keep
data:
  {{- range list "keys" "admin-token" "read-token" }}
  {{ . }}: {{ get $existing . | default (randBytes 48 | sha256sum | b64enc) | quote }}
  {{- end }}
{{- end }}
