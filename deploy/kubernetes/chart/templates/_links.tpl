{{/* The ports for other NATS servers that are open, by the name of their values. 6222 and 6223 belong to the nodes. */}}
{{- define "stan.linkPorts" -}}
{{- range $name, $port := dict "leafnodes" 7422 "gateway" 7522 "routes" 6224 "websocket" 8080 "mqtt" 1883 }}
{{- if (get $.Values $name).enabled }}
{{ $name }}: {{ $port }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "stan.hasLinks" -}}
{{- if or (include "stan.linkPorts" .) .Values.leafnodes.remotes }}true{{ end -}}
{{- end -}}

{{/* The name that other servers know this cluster by; empty for a generated one. */}}
{{- define "stan.natsClusterName" -}}
{{- if .Values.routes.enabled }}{{ .Values.routes.name }}{{ else if .Values.gateway.enabled }}{{ .Values.gateway.name }}{{ end -}}
{{- end -}}

{{/* The arguments that differ between the pods. Server names must be unique among all linked servers. */}}
{{- define "stan.linkArguments" }}
{{- if include "stan.hasLinks" . }}
- -server_name
- {{ list (include "stan.natsClusterName" .) .Release.Namespace "$(POD_NAME)" | compact | join "-" | quote }}
{{- end }}
{{- range $name, $port := omit (include "stan.linkPorts" . | fromYaml) "websocket" "mqtt" }}
{{- $link := get $.Values $name }}
{{- $host := printf "$(POD_NAME).%s.%s.svc" (include "stan.nodes" $) $.Release.Namespace }}
{{- if $link.loadBalancer }}
{{- $host = $.Values.loadBalancer.advertise }}
{{- else if include "stan.standbys" $ }}
{{- $host = printf "%s.%s.svc" (include "stan.name" $) $.Release.Namespace }}
{{- end }}
- {{ get (dict "leafnodes" "-leafnode_advertise" "gateway" "-gateway_advertise" "routes" "-cluster_advertise") $name }}
- {{ $link.advertise | default (printf "%s:%v" $host $port) | quote }}
{{- end }}
{{- end -}}

{{/* The values url and urls of a remote, with commas between them. */}}
{{- define "stan.urls" -}}
{{- append (.urls | default list) .url | compact | join "," -}}
{{- end -}}

{{/* The passwords and URLs of links, by their environment variables. Each has a text, or names an existing secret. */}}
{{- define "stan.linkVariables" -}}
{{- $all := dict }}
{{- range $i, $remote := .Values.leafnodes.remotes }}
{{- $_ := set $all (printf "LEAF_URLS_%d" $i) (dict "text" (include "stan.urls" $remote) "secret" $remote.secret) }}
{{- end }}
{{- if .Values.gateway.enabled }}
{{- range $i, $remote := .Values.gateway.gateways }}
{{- $_ := set $all (printf "GATEWAY_URLS_%d" $i) (dict "text" (include "stan.urls" $remote) "secret" $remote.secret) }}
{{- end }}
{{- end }}
{{- with .Values.routes }}
{{- if and .enabled (or .urls .secret) }}
{{- $_ := set $all "ROUTES_URLS" (dict "text" (include "stan.urls" .) "secret" .secret) }}
{{- end }}
{{- end }}
{{- range $name := list "gateway" "routes" }}
{{- with get $.Values $name }}
{{- if and .enabled .authorization }}
{{- $_ := set $all (printf "%s_PASSWORD" (upper $name)) (dict "text" .authorization.password "secret" .authorization.secret) }}
{{- end }}
{{- end }}
{{- end }}
{{- toYaml $all }}
{{- end -}}

{{/* The secrets with files for links, by the name of their directory. */}}
{{- define "stan.linkSecrets" -}}
{{- range $name, $_ := include "stan.linkPorts" . | fromYaml }}
{{- with (get $.Values $name).tls }}
{{ $name }}-tls: {{ .secret.name }}
{{- end }}
{{- end }}
{{- range $i, $remote := .Values.leafnodes.remotes }}
{{- with .tls }}
remote-{{ $i }}-tls: {{ .secret.name }}
{{- end }}
{{- with .credentials }}
remote-{{ $i }}-credentials: {{ .secret.name }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Takes a list of two: the root, and the name of the values. Writes what the blocks of these ports have in common. */}}
{{- define "stan.config.linkPort" }}
{{- $name := index . 1 }}
{{- $link := get (first .).Values $name }}
port: {{ get (include "stan.linkPorts" (first .) | fromYaml) $name }}
{{- with $link.authorization }}
authorization { user: {{ .user | quote }}, password: ${{ upper $name }}_PASSWORD }
{{- end }}
{{- with $link.tls }}
tls {
  cert_file: "/etc/stanchion/{{ $name }}-tls/{{ .cert | default "tls.crt" }}"
  key_file: "/etc/stanchion/{{ $name }}-tls/{{ .key | default "tls.key" }}"
  {{- with .ca }}
  ca_file: "/etc/stanchion/{{ $name }}-tls/{{ . }}"
  verify: true
  {{- end }}
  {{- if not (kindIs "invalid" .ocspPeer) }}
  ocsp_peer: {{ toRawJson .ocspPeer }}
  {{- end }}
}
{{- end }}
{{- end -}}

{{- define "stan.config.leafRemotes" }}
remotes: [
  {{- range $i, $remote := . }}
  {
    urls: $LEAF_URLS_{{ $i }}
    {{- with .account }}
    account: {{ . | quote }}
    {{- end }}
    {{- with .credentials }}
    credentials: "/etc/stanchion/remote-{{ $i }}-credentials/{{ .secret.key }}"
    {{- end }}
    {{- with .tls }}
    tls {
      {{- range $key, $file := dict "ca_file" .ca "cert_file" .cert "key_file" .key }}
      {{- if $file }}
      {{ $key }}: "/etc/stanchion/remote-{{ $i }}-tls/{{ $file }}"
      {{- end }}
      {{- end }}
      {{- if not (kindIs "invalid" .ocspPeer) }}
      ocsp_peer: {{ toRawJson .ocspPeer }}
      {{- end }}
    }
    {{- end }}
    {{- range $key, $value := dict "deny_imports" .denyImports "deny_exports" .denyExports "ws_compression" .wsCompression "ws_no_masking" .wsNoMasking }}
    {{- if $value }}
    {{ $key }}: {{ toRawJson $value }}
    {{- end }}
    {{- end }}
  }
  {{- end }}
]
{{- end -}}

{{/* The blocks leafnodes, mqtt, websocket, gateway and cluster. */}}
{{- define "stan.config.links" }}
{{- with .Values.leafnodes }}
{{- if or .enabled .remotes }}
leafnodes {
  {{- if .enabled }}
  {{- include "stan.config.linkPort" (list $ "leafnodes") | trim | nindent 2 }}
  {{- end }}
  {{- with .remotes }}
  {{- include "stan.config.leafRemotes" . | trim | nindent 2 }}
  {{- end }}
  {{- with .config }}
  {{- . | trim | nindent 2 }}
  {{- end }}
}
{{- end }}
{{- end }}
{{- if .Values.mqtt.enabled }}
mqtt {
  {{- include "stan.config.linkPort" (list $ "mqtt") | trim | nindent 2 }}
  {{- with .Values.mqtt.config }}
  {{- . | trim | nindent 2 }}
  {{- end }}
}
{{- end }}
{{- with .Values.websocket }}
{{- if .enabled }}
websocket {
  {{- include "stan.config.linkPort" (list $ "websocket") | trim | nindent 2 }}
  no_tls: {{ .noTLS }}
  compression: {{ .compression }}
  {{- with .advertise }}
  advertise: {{ . | quote }}
  {{- end }}
  {{- with .config }}
  {{- . | trim | nindent 2 }}
  {{- end }}
}
{{- end }}
{{- end }}
{{- with .Values.gateway }}
{{- if .enabled }}
gateway {
  name: {{ .name | quote }}
  {{- include "stan.config.linkPort" (list $ "gateway") | trim | nindent 2 }}
  reject_unknown_cluster: {{ .rejectUnknownCluster }}
  gateways: [
    {{- range $i, $remote := .gateways }}
    { name: {{ .name | quote }}, urls: $GATEWAY_URLS_{{ $i }} }
    {{- end }}
  ]
  {{- with .config }}
  {{- . | trim | nindent 2 }}
  {{- end }}
}
{{- end }}
{{- end }}
{{- with .Values.routes }}
{{- if .enabled }}
cluster {
  nats_routes: true
  name: {{ .name | quote }}
  {{- include "stan.config.linkPort" (list $ "routes") | trim | nindent 2 }}
  {{- if or .urls .secret }}
  routes: $ROUTES_URLS
  {{- end }}
  {{- with .config }}
  {{- . | trim | nindent 2 }}
  {{- end }}
}
{{- end }}
{{- end }}
{{- end -}}

{{/* Refuses values for links that a node would refuse. */}}
{{- define "stan.checkLinks" -}}
{{- $gateway := .Values.gateway -}}
{{- $routes := .Values.routes -}}
{{- if and (include "stan.hasLinks" .) .Values.stan.nats.url -}}
{{- fail "with stan.nats.url the pods have no NATS server to link; remove it, or turn leafnodes, websocket, gateway and routes off" -}}
{{- else if and .Values.mqtt.enabled (not .Values.nats.jetstream.enabled) -}}
{{- fail "mqtt keeps its sessions in streams; set nats.jetstream.enabled" -}}
{{- else if and .Values.websocket.enabled (not (or .Values.websocket.tls .Values.websocket.noTLS)) -}}
{{- fail "websocket needs a certificate; set websocket.tls, or websocket.noTLS if a proxy in front has TLS" -}}
{{- else if and $routes.enabled (include "stan.standbys" .) -}}
{{- fail "routes cannot be combined with store.ft.group; use leafnodes.remotes" -}}
{{- else if and $routes.enabled $gateway.enabled (ne $routes.name $gateway.name) -}}
{{- fail "routes.name and gateway.name both name this cluster; make them equal" -}}
{{- end -}}
{{- range $name, $_ := include "stan.linkPorts" . | fromYaml -}}
{{- $link := get $.Values $name -}}
{{- $isTrusted := has $name (list "gateway" "routes") -}}
{{- if and $link.loadBalancer (not $.Values.loadBalancer.enabled) -}}
{{- fail (printf "%s.loadBalancer needs a load balancer; set loadBalancer.enabled" $name) -}}
{{- else if and $isTrusted (not $link.name) -}}
{{- fail (printf "%s.name is missing; set it to the name of this NATS cluster" $name) -}}
{{- else if and $isTrusted (or $.Values.auth.enabled $.Values.nats.tls.ca (and $.Values.leafnodes.enabled $.Values.leafnodes.tls.ca) $link.loadBalancer) (not (or $link.authorization $link.tls.ca)) -}}
{{- fail (printf "the port of %s gives access to all accounts; set %s.authorization, or %s.tls with ca" $name $name $name) -}}
{{- end -}}
{{- end -}}
{{- range $variable, $source := include "stan.linkVariables" . | fromYaml -}}
{{- if eq (empty $source.text) (empty $source.secret) -}}
{{- fail (printf "the variable %s needs one source; in its values, set either the URL or password, or secret" $variable) -}}
{{- end -}}
{{- end -}}
{{- end -}}
