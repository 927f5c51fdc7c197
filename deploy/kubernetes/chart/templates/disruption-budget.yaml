{{- /* A standby with a client port is never ready, so a budget would never let the active pod be evicted. */}}
{{- if or .Values.stan.nats.url (not (include "stan.standbys" .)) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "stan.name" . }}
  labels:
    {{- include "stan.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: {{ include "stan.name" . }}
{{- end }}
