{{- with .Values.store.backup }}
{{- if .enabled }}
{{- $name := include "stan.name" $ }}
{{- $peers := list }}
{{- range $i := until (int $.Values.stan.replicas) }}
{{- $peers = append $peers (printf "%s-%d.%s:6222" $name $i (include "stan.nodes" $)) }}
{{- end }}
{{- if not .s3Path }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backups
  labels:
    {{- include "stan.labels" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with $.Values.store.volume.storageClass }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .storageSize }}
---
# With the binding mode WaitForFirstConsumer, the claim is pending until a pod uses it, and "helm --wait" waits for that. A hook would run too late.
# This job takes no backup: after a new installation, the backup of the empty cluster would be the one that a restore takes.
{{- $pod := include "stan.bindBackupsPod" $ }}
apiVersion: batch/v1
kind: Job
metadata:
  # The pod of a job is immutable, so another pod needs another job.
  name: {{ $name | trunc 45 | trimSuffix "-" }}-bind-{{ sha256sum $pod | trunc 8 }}
  labels:
    {{- include "stan.labels" $ | nindent 4 }}
spec:
  backoffLimit: 2
  template:
    {{- $pod | nindent 4 }}
---
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name | trunc 45 | trimSuffix "-" }}-backup
  labels:
    {{- include "stan.labels" $ | nindent 4 }}
spec:
  schedule: {{ .schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      {{- /* In a bucket, the lock of a killed pod stays for five minutes. Six retries take longer. */}}
      backoffLimit: {{ if .s3Path }}6{{ else }}2{{ end }}
      template:
        {{- include "stan.backupPod" $ | nindent 8 }}
          containers:
            - name: backup
              image: {{ $.Values.stan.image }}
              imagePullPolicy: {{ $.Values.stan.pullPolicy }}
              args:
                - backup
                {{- if .s3Path }}
                - {{ printf "%s/%s" (trimSuffix "/" .s3Path) $name | quote }}
                {{- if .test }}
                - --test
                {{- end }}
                {{- with .endpoint }}
                - --s3-endpoint={{ . }}
                {{- end }}
                {{- with .region }}
                - --s3-region={{ . }}
                {{- end }}
                {{- if kindIs "bool" .pathStyle }}
                - --s3-path-style={{ .pathStyle }}
                {{- end }}
                {{- if .caSecretName }}
                - --s3-ca-file=/etc/stanchion/s3-ca/ca.crt
                {{- end }}
                {{- else }}
                - /backup
                {{- end }}
                - --keep={{ .keep }}
                - --peer={{ join "," $peers }}
                - --config=/etc/stanchion/config/stanchion.conf
              env:
                {{- include "stan.fromSecret" (list "CLUSTER_SECRET" (include "stan.clusterSecret" $) "secret") | trim | nindent 16 }}
                {{- with .credentialsSecretName }}
                {{- include "stan.s3Env" . | trim | nindent 16 }}
                {{- end }}
              resources:
                {{- toYaml .resources | nindent 16 }}
              securityContext:
                {{- include "stan.containerSecurity" $ | nindent 16 }}
              volumeMounts:
                {{- if not .s3Path }}
                - name: backups
                  mountPath: /backup
                {{- else if .caSecretName }}
                - name: s3-ca
                  mountPath: /etc/stanchion/s3-ca
                {{- end }}
                - name: config
                  mountPath: /etc/stanchion/config
                - name: tmp
                  mountPath: /tmp
          volumes:
            {{- if not .s3Path }}
            - name: backups
              persistentVolumeClaim:
                claimName: {{ $name }}-backups
            {{- else if .caSecretName }}
            - name: s3-ca
              secret:
                secretName: {{ .caSecretName }}
            {{- end }}
            - name: config
              configMap:
                name: {{ $name }}-config
            - name: tmp
              emptyDir: {}
{{- end }}
{{- end }}
