{{- with .Values.exporter.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "stan.name" $ }}
  namespace: {{ .namespace | default $.Release.Namespace }}
  labels:
    {{- include "stan.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  namespaceSelector:
    matchNames:
      - {{ $.Release.Namespace }}
  selector:
    matchLabels:
      app: {{ include "stan.name" $ }}
      part: nodes
  endpoints:
    - port: monitor
      path: {{ .path }}
      # The alerts and the dashboard tell clusters apart by the job, and look for jobs that begin with "stanchion".
      relabelings:
        - action: replace
          targetLabel: job
          replacement: stanchion/{{ $.Release.Namespace }}/{{ include "stan.name" $ }}
      {{- with .interval }}
      interval: {{ . }}
      {{- end }}
      {{- with .scrapeTimeout }}
      scrapeTimeout: {{ . }}
      {{- end }}
{{- end }}
{{- end }}
