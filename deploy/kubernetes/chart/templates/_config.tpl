{{- define "stan.hasMirror" -}}
{{- if or .Values.store.sqlMirror.source .Values.store.sqlMirror.secret.name }}true{{ end -}}
{{- end -}}

{{/* The file stanchion.conf. */}}
{{- define "stan.config" -}}
http: 8222
debug: {{ or .Values.stan.logging.debug .Values.nats.logging.debug | default false }}
trace: {{ or .Values.stan.logging.trace .Values.nats.logging.trace | default false }}
{{- with .Values.stan.logging.format }}
log_format: {{ . }}
{{- end }}
{{- if kindIs "bool" .Values.nats.logging.logtime }}
logtime: {{ .Values.nats.logging.logtime }}
{{- end }}
{{- if not .Values.stan.nats.url }}
{{- include "stan.config.clients" . }}
{{- include "stan.config.links" . }}
{{- else }}
{{- /* Behind a NATS server, this limit sizes the memory for large messages. */}}
{{- include "stan.config.limits" (pick .Values.nats.limits "maxPayload") }}
{{- end }}
{{- if .Values.nats.jetstream.enabled }}
jetstream {
  {{- with .Values.nats.jetstream.domain }}
  domain: {{ . | quote }}
  {{- end }}
  {{- with .Values.nats.jetstream.deadLetters }}
  dead_letters: {{ toRawJson . }}
  {{- end }}
  {{- with .Values.nats.jetstream.maxMemoryStore }}
  max_memory_store: {{ . }}
  {{- end }}
  {{- with .Values.nats.jetstream.maxFileStore }}
  max_file_store: {{ . }}
  {{- end }}
}
{{- end }}
{{- with .Values.nats.config }}
{{ . | trim }}
{{- end }}

streaming {
  id: {{ .Values.stan.clusterID | default (include "stan.name" .) | quote }}
  {{- if .Values.stan.waitForImport }}
  wait_for_import: true
  {{- end }}
  {{- include "stan.config.store" . | trim | nindent 2 }}
  {{- with include "stan.config.nats" . | trim }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- if include "stan.clustered" . }}
  cluster {
    peers: [
      {{- range $i := until (int .Values.stan.replicas) }}
      "{{ include "stan.name" $ }}-{{ $i }}={{ include "stan.name" $ }}-{{ $i }}.{{ include "stan.nodes" $ }}:6222"
      {{- end }}
    ]
    listen: "0.0.0.0"
    secret: $CLUSTER_SECRET
  }
  {{- end }}
}
{{- end -}}

{{/* The NATS server in each node. */}}
{{- define "stan.config.clients" }}
port: 4222
{{- with .Values.nats.mappings }}
mappings: {{ toRawJson . }}
{{- end }}
{{- with .Values.nats.pingInterval }}
ping_interval: {{ . | quote }}
{{- end }}
{{- include "stan.config.limits" .Values.nats.limits }}
{{- with include "stan.clientTls" . | fromYaml }}
tls {
  cert_file: "/etc/stanchion/tls/{{ .cert | default "tls.crt" }}"
  key_file: "/etc/stanchion/tls/{{ .key | default "tls.key" }}"
  {{- with $.Values.nats.connectionRateLimit }}
  connection_rate_limit: {{ int . }}
  {{- end }}
  {{- with .ca }}
  ca_file: "/etc/stanchion/tls/{{ . }}"
  verify: true
  {{- end }}
  {{- if not (kindIs "invalid" .ocspPeer) }}
  ocsp_peer: {{ toRawJson .ocspPeer }}
  {{- end }}
}
{{- end }}
{{- if not (kindIs "invalid" .Values.nats.ocsp) }}
ocsp: {{ toRawJson .Values.nats.ocsp }}
{{- end }}
{{- if not (kindIs "invalid" .Values.nats.ocspCache) }}
ocsp_cache: {{ toRawJson .Values.nats.ocspCache }}
{{- end }}
{{- if .Values.auth.enabled }}
include "../auth/{{ .Values.auth.secret.key }}"
{{- with .Values.auth.systemAccount }}
system_account: {{ . | quote }}
{{- end }}
{{- end }}
{{- if include "stan.standbys" . }}
{{- /* Over these routes, an active server would notice another active one. */}}
cluster {
  listen: "0.0.0.0:6222"
  routes: [
    {{- range $i := until (int .Values.stan.replicas) }}
    "nats://{{ include "stan.name" $ }}-{{ $i }}.{{ include "stan.nodes" $ }}:6222"
    {{- end }}
  ]
}
{{- end }}
{{- end -}}

{{- define "stan.config.limits" }}
{{- range $name, $limit := . }}
{{- if $limit }}
{{ snakecase $name | replace "max_pings" "ping_max" }}: {{ toRawJson $limit | trimAll (ternary "\"" "" (regexMatch "^[0-9]+[KMGT]B?$" (toString $limit))) }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "stan.config.store" }}
{{- $store := .Values.store }}
dir: {{ $store.file.path | quote }}
{{- /* The nodes of a cluster need a file store. For the type "memory", it is on a volume that ends with the pod. */}}
store: {{ if include "stan.clustered" . }}file{{ else }}{{ $store.type }}{{ end }}
{{- if eq $store.type "sql" }}
sql { driver: {{ $store.sql.driver }}, source: $SQL_SOURCE }
{{- end }}
{{- if include "stan.hasMirror" . }}
sql_mirror { driver: {{ $store.sqlMirror.driver }}, source: $SQL_MIRROR_SOURCE }
{{- end }}
{{- with $store.ft.group }}
ft_group: {{ . | quote }}
{{- end }}
{{- if include "stan.standbys" . }}
ft_secret: $CLUSTER_SECRET
{{- end }}
{{- if $store.partitioning.enabled }}
partitioning: true
{{- end }}
{{- with $store.file.options }}
file_options: {{ toRawJson . }}
{{- end }}
{{- with deepCopy $store.limits }}
{{- /* In YAML, a channel without limits of its own is written with no value. */}}
{{- $channels := .channels | default dict }}
{{- range $name, $limits := $channels }}
{{- $_ := set $channels $name ($limits | default dict) }}
{{- end }}
store_limits: {{ toRawJson . }}
{{- end }}
{{- with $store.config }}
{{ . | trim }}
{{- end }}
{{- end -}}

{{/* How the streaming service logs in to NATS. */}}
{{- define "stan.config.nats" }}
{{- with .Values.stan.auth }}
{{- if and .enabled .username }}
username: {{ .username | quote }}
{{- end }}
{{- if and .enabled .password }}
password: $STREAMING_PASSWORD
{{- end }}
{{- if and .enabled .token }}
token: $STREAMING_TOKEN
{{- end }}
{{- end }}
{{- with .Values.stan.nats.url }}
nats_server_url: {{ ternary . (printf "nats://%s" .) (contains "://" .) | quote }}
{{- if eq (toString $.Values.stan.nats.serviceRoleAuth.enabled) "true" }}
username: {{ include "stan.serviceAccount" $ | quote }}
password: $NATS_BOUND_TOKEN
{{- end }}
{{- with $.Values.stan.credentials }}
credentials: "/etc/stanchion/credentials/{{ .secret.key }}"
{{- end }}
{{- if $.Values.stan.tls.enabled }}
tls {
  {{- range $key, $value := $.Values.stan.tls.settings }}
  {{- if $value }}
  {{ $key }}: {{ toRawJson $value | replace "/etc/nats/certs/" "/etc/stanchion/nats-tls/" }}
  {{- end }}
  {{- end }}
}
{{- end }}
{{- end }}
{{- end -}}
