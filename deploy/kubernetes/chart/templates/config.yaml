apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "stan.name" . }}-config
  labels:
    {{- include "stan.labels" . | nindent 4 }}
data:
  stanchion.conf: |
    {{- include "stan.config" . | nindent 4 }}
  {{- if and (eq .Values.store.type "sql") .Values.store.sql.initdb.enabled }}
  initdb.sql: |
    -- Pods start at the same time, and again later.
    BEGIN;
    SELECT pg_advisory_xact_lock(4222);
    SELECT NOT EXISTS (SELECT FROM pg_tables WHERE tablename = 'serverinfo' AND schemaname = ANY (current_schemas(false))) AS is_new \gset
    \if :is_new
    \i /tmp/schema.sql
    \endif
    COMMIT;
  {{- end }}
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
