{{- with .Values.store.backup }}
{{- if .enabled }}
{{- $name := include "stan.name" $ }}
{{- $peers := list }}
{{- range $i := until (int $.Values.stan.replicas) }}
{{- $peers = append $peers (printf "%s-%d.%s:6222" $name $i (include "stan.nodes" $)) }}
{{- end }}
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
      backoffLimit: 2
      template:
        {{- include "stan.backupPod" $ | nindent 8 }}
          {{ if .s3Path }}initContainers{{ else }}containers{{ end }}:
            - name: backup
              image: {{ $.Values.stan.image }}
              imagePullPolicy: {{ $.Values.stan.pullPolicy }}
              args:
                - backup
                - /backup
                - --keep={{ .keep }}
                - --peer={{ join "," $peers }}
                - --config=/etc/stanchion/config/stanchion.conf
              env:
                {{- include "stan.fromSecret" (list "CLUSTER_SECRET" (include "stan.clusterSecret" $) "secret") | trim | nindent 16 }}
              resources:
                {{- toYaml .resources | nindent 16 }}
              securityContext:
                {{- include "stan.containerSecurity" $ | nindent 16 }}
              volumeMounts: &mounts
                - name: backups
                  mountPath: /backup
                - name: config
                  mountPath: /etc/stanchion/config
                - name: tmp
                  mountPath: /tmp
          {{- if .s3Path }}
          containers:
            - name: upload
              image: {{ .image }}
              # The files go first, so that no manifest in the bucket names a missing one. Nothing is deleted there.
              command:
                - sh
                - -c
                - aws s3 sync /backup/files "$TARGET/files" && aws s3 sync /backup/backups "$TARGET/backups"
              env:
                - name: TARGET
                  value: {{ printf "%s/%s" (trimSuffix "/" .s3Path) $name | quote }}
                - name: HOME
                  value: /tmp
                {{- with $secret := .credentialsSecretName }}
                {{- range $variable, $key := dict "AWS_ACCESS_KEY_ID" "awsAccessKeyId" "AWS_SECRET_ACCESS_KEY" "awsSecretKeyId" "AWS_DEFAULT_REGION" "awsDefaultRegion" }}
                {{- include "stan.fromSecret" (list $variable $secret $key) | trim | nindent 16 }}
                {{- end }}
                {{- end }}
              resources:
                {{- toYaml .resources | nindent 16 }}
              securityContext:
                {{- include "stan.containerSecurity" $ | nindent 16 }}
              volumeMounts: *mounts
          {{- end }}
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: {{ $name }}-backups
            - name: config
              configMap:
                name: {{ $name }}-config
            - name: tmp
              emptyDir: {}
{{- end }}
{{- end }}
