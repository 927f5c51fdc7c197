{{- include "stan.checkValues" . -}}
{{- include "stan.checkUpgrade" . -}}
{{- $store := .Values.store -}}
{{- $hasIdleStandbys := and (include "stan.standbys" .) (not .Values.stan.nats.url) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "stan.name" . }}
  labels:
    {{- include "stan.labels" . | nindent 4 }}
  annotations:
    stanchion.io/clustered: {{ include "stan.clustered" . | quote }}
spec:
  replicas: {{ include "stan.replicas" . }}
  serviceName: {{ include "stan.nodes" . }}
  # The first start of a cluster waits for all nodes, so the pods must not wait for each other. Updates still go pod by pod.
  podManagementPolicy: Parallel
  {{- if $hasIdleStandbys }}
  # A standby is not ready, so that the service sends it no clients. A rolling update would wait for it for ever.
  updateStrategy:
    type: OnDelete
  {{- end }}
  selector:
    matchLabels:
      app: {{ include "stan.name" . }}
  template:
    metadata:
      labels:
        app: {{ include "stan.name" . }}
      annotations:
        checksum/config: {{ print (include "stan.config" .) (include "stan.secretVariables" .) (include "stan.users" .) | sha256sum }}
        {{- if .Values.exporter.enabled }}
        prometheus.io/scrape: "true"
        prometheus.io/port: "8222"
        prometheus.io/path: /metrics
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      # A node that stops hands over its leadership and its clients, which takes some seconds. It ends after 60 s at the latest.
      terminationGracePeriodSeconds: 70
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- with include "stan.serviceAccount" . }}
      serviceAccountName: {{ . }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if .Values.affinity }}
      affinity:
        {{- toYaml .Values.affinity | nindent 8 }}
      {{- else if .Values.onePodPerMachine }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: {{ include "stan.name" . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "stan.initContainers" . | trim }}
      initContainers:
        {{- . | nindent 8 }}
      {{- end }}
      containers:
        - name: stan
          image: {{ .Values.stan.image }}
          imagePullPolicy: {{ .Values.stan.pullPolicy }}
          args:
            - -c
            - /etc/stanchion/config/stanchion.conf
            {{- if include "stan.clustered" . }}
            - -cluster_node_id
            - $(POD_NAME)
            {{- end }}
            {{- if not .Values.stan.nats.url }}
            - -client_advertise
            - {{ include "stan.advertise" . | quote }}
            {{- end }}
            {{- with include "stan.linkArguments" . | trim }}
            {{- . | nindent 12 }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: STANCHION_HEAP
              value: {{ .Values.stan.heap | quote }}
            {{- with include "stan.secretEnv" . | trim }}
            {{- . | nindent 12 }}
            {{- end }}
            {{- if or $store.drivers.image $store.drivers.volume }}
            - name: STANCHION_SQL_DRIVERS
              value: /drivers
            {{- end }}
            {{- with .Values.stan.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- if not .Values.stan.nats.url }}
            - name: client
              containerPort: 4222
            {{- end }}
            {{- range $name, $port := include "stan.linkPorts" . | fromYaml }}
            - name: {{ $name }}
              containerPort: {{ $port }}
            {{- end }}
            - name: peers
              containerPort: 6222
            - name: raft
              containerPort: 6223
            - name: monitor
              containerPort: 8222
          startupProbe:
            httpGet:
              path: /livez
              port: monitor
            periodSeconds: 2
            {{- /* Only a member of a group answers while it loads the database. */}}
            failureThreshold: {{ if and (eq $store.type "sql") (not $store.ft.group) }}3600{{ else }}90{{ end }}
          {{- if .Values.livenessProbe.enabled }}
          livenessProbe:
            {{- toYaml .Values.livenessProbe.probe | nindent 12 }}
          {{- end }}
          readinessProbe:
            {{- if and .Values.clusterReadinessProbe.enabled .Values.clusterReadinessProbe.probe }}
            {{- toYaml .Values.clusterReadinessProbe.probe | nindent 12 }}
            {{- else if $hasIdleStandbys }}
            {{- /* The period adds to the time of a failover. */}}
            {{- toYaml (set (deepCopy .Values.readinessProbe) "periodSeconds" 1) | nindent 12 }}
            {{- else if include "stan.standbys" . }}
            {{- /* Clients connect to the NATS server, so readiness only paces a rolling update, and a standby must pass. */}}
            httpGet:
              path: /livez
              port: monitor
            {{- else }}
            {{- toYaml .Values.readinessProbe | nindent 12 }}
            {{- end }}
          resources:
            {{- include "stan.resources" . | nindent 12 }}
          securityContext:
            {{- include "stan.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: {{ .Values.store.volume.mount }}
            - name: tmp
              mountPath: /tmp
            {{- if or $store.drivers.image $store.drivers.volume }}
            - name: drivers
              mountPath: /drivers
              readOnly: true
            {{- end }}
            {{- range $directory, $secret := include "stan.secrets" . | fromYaml }}
            - name: {{ $directory }}
              mountPath: /etc/stanchion/{{ $directory }}
            {{- end }}
            - name: config
              mountPath: /etc/stanchion/config
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap:
            name: {{ include "stan.name" . }}-config
        {{- range $directory, $secret := include "stan.secrets" . | fromYaml }}
        - name: {{ $directory }}
          secret:
            secretName: {{ $secret }}
        {{- end }}
        {{- if or $store.drivers.image $store.drivers.volume }}
        - name: drivers
          {{- toYaml ($store.drivers.volume | default (dict "emptyDir" dict)) | nindent 10 }}
        {{- end }}
        {{- if or (not $store.volume.enabled) (eq $store.type "memory") (and (eq $store.type "sql") (not $store.sql.keepCache)) }}
        - name: data
          emptyDir: {}
        {{- else if $store.volume.persistentVolumeClaim.claimName }}
        - name: data
          persistentVolumeClaim:
            claimName: {{ $store.volume.persistentVolumeClaim.claimName }}
        {{- else }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [{{ .Values.store.volume.accessModes }}]
        {{- with .Values.store.volume.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.store.volume.storageSize }}
        {{- end }}
