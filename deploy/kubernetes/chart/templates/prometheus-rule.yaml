{{- with .Values.exporter.prometheusRule }}
{{- if .enabled }}
{{- $without := .without }}
{{- $groups := list }}
{{- range required "alerts.yml of this chart has no rules; use the chart of a release archive" ($.Files.Get "alerts.yml" | fromYaml).groups }}
{{- $rules := list }}
{{- range .rules }}
{{- if not (has .alert $without) }}{{ $rules = append $rules . }}{{ end }}
{{- end }}
{{- $groups = append $groups (set . "rules" $rules) }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "stan.name" $ }}
  namespace: {{ .namespace | default $.Release.Namespace }}
  labels:
    {{- include "stan.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
{{- end }}
