{{- if eq (toString .Values.stan.nats.serviceRoleAuth.enabled) "true" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "stan.serviceAccount" . }}
  labels:
    {{- include "stan.labels" . | nindent 4 }}
---
# The NATS operator answers this with a secret that holds a token for the service account of the same name.
apiVersion: nats.io/v1alpha2
kind: NatsServiceRole
metadata:
  name: {{ include "stan.serviceAccount" . }}
  labels:
    {{- include "stan.labels" . | nindent 4 }}
    nats_cluster: {{ .Values.stan.nats.serviceRoleAuth.natsClusterName }}
spec:
  permissions:
    publish: [">"]
    subscribe: [">"]
{{- end }}
