{{/* Takes a list of three: the name of a variable, and the name and key of its secret. */}}
{{- define "stan.fromSecret" }}
- name: {{ index . 0 }}
  valueFrom:
    secretKeyRef:
      name: {{ index . 1 }}
      key: {{ index . 2 }}
{{- end -}}

{{/* Takes the name of a secret with the login for S3. */}}
{{- define "stan.s3Env" }}
{{- include "stan.fromSecret" (list "AWS_ACCESS_KEY_ID" . "awsAccessKeyId") }}
{{- include "stan.fromSecret" (list "AWS_SECRET_ACCESS_KEY" . "awsSecretKeyId") }}
{{- include "stan.fromSecret" (list "AWS_DEFAULT_REGION" . "awsDefaultRegion") }}
      optional: true
{{- end -}}

{{/* The environment variables that the configuration refers to. */}}
{{- define "stan.secretEnv" }}
{{- if include "stan.hasPeers" . }}
{{- include "stan.fromSecret" (list "CLUSTER_SECRET" (include "stan.clusterSecret" .) "secret") }}
{{- end }}
{{- range $variable, $_ := include "stan.secretVariables" . | fromYaml }}
{{- include "stan.fromSecret" (list $variable (printf "%s-variables" (include "stan.name" $)) $variable) }}
{{- end }}
{{- with .Values.store.tieredStorage.credentialsSecretName }}
{{- include "stan.s3Env" . }}
{{- end }}
{{- with .Values.store.sql.secret }}
{{- if .name }}
{{- include "stan.fromSecret" (list "SQL_SOURCE" .name .key) }}
{{- end }}
{{- end }}
{{- with .Values.store.sqlMirror.secret }}
{{- if .name }}
{{- include "stan.fromSecret" (list "SQL_MIRROR_SOURCE" .name .key) }}
{{- end }}
{{- end }}
{{- range $variable, $source := include "stan.linkVariables" . | fromYaml }}
{{- with $source.secret }}
{{- include "stan.fromSecret" (list $variable .name .key) }}
{{- end }}
{{- end }}
{{- with .Values.stan.nats.serviceRoleAuth }}
{{- if eq (toString .enabled) "true" }}
{{- $cluster := required "stan.nats.serviceRoleAuth.natsClusterName is missing" .natsClusterName }}
{{- include "stan.fromSecret" (list "NATS_BOUND_TOKEN" (printf "%s-%s-bound-token" (include "stan.serviceAccount" $) $cluster) "token") }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "stan.initContainers" }}
{{- with .Values.store.drivers }}
{{- if .image }}
- name: drivers
  image: {{ .image }}
  command: [cp, {{ required "store.drivers.jar is missing; set it to the path of the driver in store.drivers.image" (.jar | default nil) | quote }}, /drivers/]
  securityContext:
    {{- include "stan.containerSecurity" $ | nindent 4 }}
  volumeMounts:
    - name: drivers
      mountPath: /drivers
{{- end }}
{{- end }}
{{- end -}}

{{/* The beginning of a pod that mounts the backups. All such pods must fit the same machines, because the first one decides where the volume is. */}}
{{- define "stan.backupPod" -}}
metadata:
  labels:
    stanchion.io/admin-of: {{ include "stan.name" $ }}
  {{- with $.Values.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: Never
  {{- with include "stan.serviceAccount" $ }}
  serviceAccountName: {{ . }}
  {{- end }}
  {{- range $key := list "imagePullSecrets" "securityContext" "nodeSelector" "tolerations" }}
  {{- with get $.Values $key }}
  {{ $key }}:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
{{- end -}}

{{- define "stan.bindBackupsPod" -}}
{{ include "stan.backupPod" . }}
  containers:
    - name: bind
      image: {{ .Values.stan.image }}
      imagePullPolicy: {{ .Values.stan.pullPolicy }}
      command: [sh, -c, 'test -w /backup || { echo "cannot write to the volume for backups; check securityContext.fsGroup"; exit 1; }']
      resources:
        {{- toYaml .Values.store.backup.resources | nindent 8 }}
      securityContext:
        {{- include "stan.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - name: backups
          mountPath: /backup
  volumes:
    - name: backups
      persistentVolumeClaim:
        claimName: {{ include "stan.name" . }}-backups
{{- end -}}
