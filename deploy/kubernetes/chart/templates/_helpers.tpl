{{- define "stan.name" -}}
{{- default .Release.Name .Values.nameOverride | trunc 50 | trimSuffix "-" -}}
{{- end -}}

{{/* The service that gives each pod a name of its own. */}}
{{- define "stan.nodes" -}}
{{- include "stan.name" . }}-nodes
{{- end -}}

{{- define "stan.labels" -}}
app: {{ include "stan.name" . }}
chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end -}}

{{/* Whether the pods are to form a Raft cluster. Unless store.cluster.enabled says so, they do if nothing else is to protect the data. */}}
{{- define "stan.wantsCluster" -}}
{{- if kindIs "bool" .Values.store.cluster.enabled -}}
{{- if .Values.store.cluster.enabled }}true{{ end -}}
{{- else if not (or .Values.store.ft.group (eq .Values.store.type "sql")) }}true{{ end -}}
{{- end -}}

{{/* Whether one pod is active and the others are standbys on the same store. */}}
{{- define "stan.standbys" -}}
{{- if and .Values.store.ft.group (not (include "stan.clustered" .)) }}true{{ end -}}
{{- end -}}

{{- define "stan.replicas" -}}
{{- if or (include "stan.wantsCluster" .) .Values.store.ft.group }}{{ .Values.stan.replicas }}{{ else }}1{{ end -}}
{{- end -}}

{{- define "stan.clustered" -}}
{{- if and (include "stan.wantsCluster" .) (gt (int .Values.stan.replicas) 1) }}true{{ end -}}
{{- end -}}

{{/* Whether the pods connect to each other, and so need a secret. */}}
{{- define "stan.hasPeers" -}}
{{- or (include "stan.clustered" .) (include "stan.standbys" .) -}}
{{- end -}}

{{/*
Kubernetes replaces the pods of an update one by one, but does not look whether the others are ready. So an update is refused while a node is
down. If none is ready, there is nothing to lose.
*/}}
{{- define "stan.checkUpgrade" -}}
{{- $present := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "stan.name" .) | default dict -}}
{{- $now := int (dig "spec" "replicas" 0 $present) -}}
{{- $ready := int (dig "status" "readyReplicas" 0 $present) -}}
{{- $wanted := int (include "stan.replicas" .) -}}
{{- $wasClustered := dig "metadata" "annotations" "stanchion.io/clustered" "" $present -}}
{{- if and $now (ne $wasClustered (include "stan.clustered" .)) -}}
{{- fail "this chart cannot turn a cluster into a single node or a fault tolerance group, or the other way round" -}}
{{- else if and $wasClustered (gt $now 1) (not .Values.stan.upgradeAnyway) -}}
{{- if and $ready (lt $ready (min $now $wanted | int)) -}}
{{- fail (printf "only %d of %d nodes are ready, and an upgrade would stop another one. Wait for them. If this upgrade is to repair them, add --set stan.upgradeAnyway=true" $ready $now) -}}
{{- else if gt $ready $wanted -}}
{{- fail (printf "%d nodes are members of the cluster, and stan.replicas is %d. First remove the others with \"stanchion cluster remove\"" $ready $wanted) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "stan.heapMegabytes" -}}
{{- $heap := lower .Values.stan.heap -}}
{{- mul (regexFind "[0-9]+" $heap) (ternary 1024 1 (hasSuffix "g" $heap)) -}}
{{- end -}}

{{/* Besides its heap, a node needs as much again, up to 1 GB. The rest is for the commands that operators run in its container. */}}
{{- define "stan.resources" -}}
{{- $heap := include "stan.heapMegabytes" . -}}
{{- $memory := dict "memory" (printf "%dMi" (add $heap (min $heap 1024) 512)) -}}
{{- toYaml (mergeOverwrite (dict "requests" $memory "limits" (deepCopy $memory)) (.Values.resources | default dict | deepCopy)) -}}
{{- end -}}

{{- define "stan.clusterSecret" -}}
{{- default (printf "%s-cluster" (include "stan.name" .)) .Values.store.cluster.secretName -}}
{{- end -}}

{{- define "stan.serviceAccount" -}}
{{- .Values.serviceAccountName | default (ternary (include "stan.name" .) "" (eq (toString .Values.stan.nats.serviceRoleAuth.enabled) "true")) -}}
{{- end -}}

{{/* The address that clients are told for a pod. Kubernetes replaces $(POD_NAME) in the arguments of a container. */}}
{{- define "stan.advertise" -}}
{{- if .Values.loadBalancer.enabled -}}
{{- printf "%s:%v" .Values.loadBalancer.advertise .Values.loadBalancer.port -}}
{{- else if include "stan.standbys" . -}}
{{- printf "%s.%s.svc:4222" (include "stan.name" .) .Release.Namespace -}}
{{- else -}}
{{- printf "$(POD_NAME).%s.%s.svc:4222" (include "stan.nodes" .) .Release.Namespace -}}
{{- end -}}
{{- end -}}

{{/* The value nats.tls, or its counterpart for the certificate of cert-manager. */}}
{{- define "stan.clientTls" -}}
{{- $issued := dict "secret" (dict "name" (printf "%s-tls" (include "stan.name" .))) -}}
{{- toYaml (mergeOverwrite (ternary $issued (dict) .Values.certManager.enabled) (deepCopy .Values.nats.tls)) -}}
{{- end -}}

{{/* Secrets that are mounted below /etc/stanchion, by the name of their directory. */}}
{{- define "stan.secrets" -}}
{{- with .Values.store.tieredStorage.caSecretName }}
s3-ca: {{ . }}
{{- end }}
{{- if .Values.stan.nats.url }}
{{- with .Values.stan.credentials }}
credentials: {{ .secret.name }}
{{- end }}
{{- if .Values.stan.tls.enabled }}
nats-tls: {{ required "stan.tls.secretName is missing" .Values.stan.tls.secretName }}
{{- end }}
{{- else }}
{{- with include "stan.clientTls" . | fromYaml }}
tls: {{ .secret.name }}
{{- end }}
{{- if and .Values.auth.enabled .Values.auth.basic }}
auth: {{ include "stan.name" . }}-users
{{- else if .Values.auth.enabled }}
auth: {{ required "auth.secret.name is missing; or list the users in auth.basic" .Values.auth.secret.name }}
{{- end }}
{{- include "stan.linkSecrets" . }}
{{- end }}
{{- end -}}

{{/* Values that the configuration takes from the environment, so that they are not in the config map. */}}
{{- define "stan.secretVariables" -}}
{{- with .Values.store.sql }}
{{- if and (eq $.Values.store.type "sql") (not .secret.name) }}
SQL_SOURCE: {{ .source | default (include "stan.sqlSource" .) | quote }}
{{- end }}
{{- end }}
{{- with .Values.store.sqlMirror.source }}
SQL_MIRROR_SOURCE: {{ . | quote }}
{{- end }}
{{- if .Values.stan.auth.enabled }}
{{- with .Values.stan.auth.password }}
STREAMING_PASSWORD: {{ . | quote }}
{{- end }}
{{- with .Values.stan.auth.token }}
STREAMING_TOKEN: {{ . | quote }}
{{- end }}
{{- end }}
{{- range $variable, $source := include "stan.linkVariables" . | fromYaml }}
{{- with $source.text }}
{{ $variable }}: {{ . | quote }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The source that the values db* of store.sql describe. */}}
{{- define "stan.sqlSource" -}}
{{- $host := required "store.type is sql; set store.sql.source, store.sql.secret.name or store.sql.dbHost" (.dbHost | default nil) -}}
{{- if eq .driver "mysql" -}}
{{- printf "%s:%v@tcp(%s:%v)/%s" .dbUser .dbPassword $host (.dbPort | default 3306) .dbName -}}
{{- else -}}
{{- $password := toString .dbPassword | urlquery | replace "+" "%20" -}}
{{- printf "postgres://%s:%s@%s:%v/%s" (urlquery .dbUser) $password $host (.dbPort | default 5432) .dbName -}}
{{- end -}}
{{- end -}}

{{/* The file with the users of auth.basic. */}}
{{- define "stan.users" -}}
{{- with .Values.auth.basic.accounts }}
accounts: {{ toRawJson . }}
{{- end }}
{{- $authorization := dict }}
{{- range $key, $value := pick .Values.auth.basic "users" "timeout" "authCallout" }}
{{- if $value }}
{{- $_ := set $authorization (snakecase $key) $value }}
{{- end }}
{{- end }}
{{- with $authorization }}
authorization: {{ toRawJson . }}
{{- end }}
{{- with .Values.auth.basic.noAuthUser }}
no_auth_user: {{ . | quote }}
{{- end }}
{{- end -}}

{{- define "stan.containerSecurity" -}}
{{- $strict := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
{{- toYaml (mergeOverwrite $strict (deepCopy .Values.stan.securityContext)) -}}
{{- end -}}
