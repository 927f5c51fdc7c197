{{/* Refuses combinations of values that would lose data or could not work. */}}
{{- define "stan.checkValues" -}}
{{- $store := .Values.store -}}
{{- $isSql := eq $store.type "sql" -}}
{{- $claim := $store.volume.persistentVolumeClaim.claimName -}}
{{- if not (hasPrefix (printf "%s/" (clean $store.volume.mount)) (printf "%s/" (clean $store.file.path))) -}}
{{- fail (printf "store.file.path (%s) must be on the volume; put it below store.volume.mount (%s)" $store.file.path $store.volume.mount) -}}
{{- else if and $isSql (include "stan.clustered" .) -}}
{{- fail "a cluster cannot have store.type sql; set store.ft.group instead of store.cluster.enabled, or use store.sqlMirror" -}}
{{- else if and (not $isSql) (or $store.sql.source $store.sql.secret.name $store.sql.dbHost) -}}
{{- fail "store.sql names a database that would not be used; set store.type to sql, or use store.sqlMirror" -}}
{{- else if and $isSql (include "stan.hasMirror" .) -}}
{{- fail "store.sqlMirror cannot be combined with store.type sql; remove one of them" -}}
{{- else if and (eq $store.type "memory") (include "stan.hasMirror" .) (not (include "stan.clustered" .)) -}}
{{- fail "a single node with store.type memory cannot have a mirror; set store.type to file or sql" -}}
{{- else if and $claim (or (include "stan.clustered" .) $isSql) -}}
{{- fail "store.volume.persistentVolumeClaim would give all pods the same directory; remove it, or use it with store.ft.group and store.type file" -}}
{{- else if and (include "stan.standbys" .) (not $isSql) (not (and $claim $store.volume.enabled (eq $store.type "file"))) -}}
{{- fail "store.ft.group needs a shared store; name a ReadWriteMany claim in store.volume.persistentVolumeClaim.claimName, or set store.type to sql" -}}
{{- else if and $store.partitioning.enabled (not $store.limits.channels) -}}
{{- fail "a partition needs channels; list them in store.limits.channels" -}}
{{- else if and $store.tieredStorage.url (ne $store.type "file") -}}
{{- fail "store.tieredStorage needs store.type file" -}}
{{- else if and $store.backup.enabled (not (include "stan.clustered" .)) -}}
{{- fail "store.backup needs a cluster; otherwise run \"stanchion backup\" in the active pod" -}}
{{- else if and .Values.stan.nats.url (or .Values.loadBalancer.enabled .Values.certManager.enabled) -}}
{{- fail "with stan.nats.url the pods have no port for clients; turn loadBalancer and certManager off" -}}
{{- else if and .Values.loadBalancer.enabled (not .Values.loadBalancer.advertise) -}}
{{- fail "loadBalancer.advertise is missing; set it to the host name at which outside clients reach the load balancer" -}}
{{- else if and .Values.loadBalancer.enabled (ne .Values.loadBalancer.perPod (contains "$(POD_NAME)" .Values.loadBalancer.advertise)) -}}
{{- fail "write $(POD_NAME) in loadBalancer.advertise if loadBalancer.perPod is true, and only then" -}}
{{- else if and .Values.auth.basic .Values.auth.secret.name -}}
{{- fail "auth.basic and auth.secret both name users; remove one of them" -}}
{{- else if regexMatch "(?m)^\\s*http_base_path" .Values.nats.config -}}
{{- fail "http_base_path would move the pages that the probes ask for; remove it from nats.config, and let your proxy strip the prefix" -}}
{{- end -}}
{{- include "stan.checkHeap" . -}}
{{- include "stan.checkLinks" . -}}
{{- end -}}

{{/* A node lowers max_payload with less heap than this. Other settings may make it ask for more. */}}
{{- define "stan.checkHeap" -}}
{{- $payload := .Values.nats.limits.maxPayload | default 0 | toRawJson | trimAll "\"" | upper -}}
{{- $unit := get (dict "K" 1000 "KB" 1024 "M" 1000000 "MB" 1048576) (regexFind "[A-Z]+" $payload) | default 1 -}}
{{- $bytes := mul (regexFind "[0-9]+" $payload) $unit -}}
{{- $needed := max 192 (div (add $bytes 32767) 32768) -}}
{{- if and (gt $bytes 1048576) (lt (int64 (include "stan.heapMegabytes" .)) $needed) -}}
{{- fail (printf "nats.limits.maxPayload needs a larger heap; set stan.heap to at least %dm" $needed) -}}
{{- end -}}
{{- end -}}
