{{- $name := include "synod.name" . }}
{{- $members := list }}
{{- range until (int .Values.replicas) }}
{{- $members = append $members (printf "%d=%s-%d%s" (add1 .) $name . (include "synod.addressSuffix" $)) }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "synod.labels" . | nindent 4 }}
data:
  # Only the bootstrap uses these ids. Afterwards this is a list of nodes to ask for the members.
  SYNOD_MEMBERS: {{ join "," $members | quote }}
  {{- include "synod.settings" . | trim | nindent 2 }}
