{{- define "quorate.selector" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "quorate.uri" -}}
zookeeper://
{{- range $ordinal := until 3 }}
{{- if $ordinal }},{{ end }}{{ $.Release.Name }}-{{ $ordinal }}.{{ $.Release.Name }}-members.{{ $.Release.Namespace }}.svc:2281
{{- end }}
{{- end }}

{{- define "quorate.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .size }}}
{{- end }}

{{- define "quorate.pod" -}}
enableServiceLinks: false
{{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "quorate.env" -}}
{{- $name := .Release.Name -}}
QUORATE_MEMBER_ADDRESSES: "{{ $name }}-{ordinal}.{{ $name }}-members:7400"
QUORATE_MEMBER_VOTERS: "3"
QUORATE_MEMBER_DIRECTORY: /data/quorate
QUORATE_MEMBER_TLS_DIRECTORY: /tls
QUORATE_MEMBER_ZOOKEEPER_TLS_ADDRESS: "0.0.0.0:2281"
{{- $own := list (printf "CN=%s-members" $name) (printf "CN=%s-client" $name) }}
QUORATE_MEMBER_ZOOKEEPER_TRUSTED_SUBJECTS: {{ concat $own .Values.clients.trustedSubjects | join ";" | quote }}
# The command line in a pod must be able to restore nodes that have access lists.
QUORATE_MEMBER_ZOOKEEPER_SUPER_SUBJECT: {{ first $own }}
{{- with .Values.clients.openPaths }}
QUORATE_MEMBER_ZOOKEEPER_OPEN_PATHS: {{ join "," . | quote }}
{{- end }}
QUORATE_MEMBER_BACKUP_DIRECTORY: /backups
QUORATE_MEMBER_BACKUP_INTERVAL: {{ .Values.backups.interval }}
QUORATE_MEMBER_BACKUP_KEEP: {{ int .Values.backups.keep | quote }}
QUORATE_CLI_URI: {{ include "quorate.uri" . }}?connectionTimeout=60s
QUORATE_CLI_TLS_DIR: /tls
{{- end }}
