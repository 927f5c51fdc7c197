{{- with .Values.networkPolicy }}
{{- if .enabled }}
{{- $name := include "stan.name" $ }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "stan.labels" $ | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app: {{ $name }}
  policyTypes: [Ingress{{ if .egress }}, Egress{{ end }}]
  ingress:
    # The other nodes, and the pods of backups and imports.
    - ports: [{port: 6222}, {port: 6223}]
      from:
        - podSelector:
            matchLabels:
              app: {{ $name }}
        - podSelector:
            matchLabels:
              stanchion.io/admin-of: {{ $name }}
    {{- /* In a rule, an empty list would mean everyone. Here it means nobody. */}}
    {{- $outside := list }}
    {{- if $.Values.loadBalancer.enabled }}
    {{- range $.Values.loadBalancer.sourceRanges | default (list "0.0.0.0/0" "::/0") }}
    {{- $outside = append $outside (dict "ipBlock" (dict "cidr" .)) }}
    {{- end }}
    {{- end }}
    {{- $sources := concat .clients $outside }}
    {{- if and $sources (not $.Values.stan.nats.url) }}
    - ports: [{port: 4222}]
      from:
        {{- toYaml $sources | nindent 8 }}
    {{- end }}
    {{- range $link, $port := include "stan.linkPorts" $ | fromYaml }}
    {{- with concat (get $.Values.networkPolicy $link) (ternary $outside list (not (empty (get $.Values $link).loadBalancer))) }}
    - ports: [{port: {{ $port }}}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- end }}
    {{- with .monitoring }}
    - ports: [{port: 8222}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- with .ingress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .egress }}
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    - ports: [{port: 6222}, {port: 6223}]
      to:
        - podSelector:
            matchLabels:
              app: {{ $name }}
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
