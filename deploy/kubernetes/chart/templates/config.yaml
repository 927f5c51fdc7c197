apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "stan.name" . }}-config
  labels:
    {{- include "stan.labels" . | nindent 4 }}
data:
  stanchion.conf: |
    {{- include "stan.config" . | nindent 4 }}
{{- with include "stan.secretVariables" . | fromYaml }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "stan.name" $ }}-variables
  labels:
    {{- include "stan.labels" $ | nindent 4 }}
stringData:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- if and .Values.auth.enabled .Values.auth.basic (not .Values.stan.nats.url) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "stan.name" . }}-users
  labels:
    {{- include "stan.labels" . | nindent 4 }}
stringData:
  {{ .Values.auth.secret.key }}: |
    {{- include "stan.users" . | trim | nindent 4 }}
{{- end }}
{{- if and (include "stan.hasPeers" .) (not .Values.store.cluster.secretName) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "stan.clusterSecret" . }}
  labels:
    {{- include "stan.labels" . | nindent 4 }}
data:
  {{- $present := lookup "v1" "Secret" .Release.Namespace (include "stan.clusterSecret" .) | default dict }}
  secret: {{ dig "data" "secret" (randAlphaNum 48 | b64enc) $present }}
{{- end }}
