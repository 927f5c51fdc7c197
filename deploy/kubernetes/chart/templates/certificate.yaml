{{- with .Values.certManager }}
{{- if .enabled }}
{{- $name := include "stan.name" $ }}
{{- $namespace := $.Release.Namespace }}
{{- $hosts := .dnsNames }}
{{- if .internalNames }}
{{- $hosts = concat $hosts (list $name (printf "%s.%s" $name $namespace) (printf "%s.%s.svc" $name $namespace)) }}
{{- $hosts = append $hosts (printf "*.%s.%s.svc" (include "stan.nodes" $) $namespace) }}
{{- end }}
{{- if $.Values.loadBalancer.enabled }}
{{- range $i := until (int (include "stan.replicas" $)) }}
{{- $hosts = append $hosts (replace "$(POD_NAME)" (printf "%s-%d" $name $i) $.Values.loadBalancer.advertise) }}
{{- end }}
{{- end }}
{{- $names := list }}
{{- $addresses := list }}
{{- range uniq $hosts }}
{{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses (trimAll "[]" .) }}{{ else }}{{ $names = append $names . }}{{ end }}
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels:
    {{- include "stan.labels" $ | nindent 4 }}
spec:
  secretName: {{ (include "stan.clientTls" $ | fromYaml).secret.name }}
  issuerRef:
    name: {{ required "certManager.issuerRef.name is missing" (.issuerRef.name | default nil) }}
    {{- toYaml (omit .issuerRef "name") | nindent 4 }}
  duration: {{ .duration }}
  renewBefore: {{ .renewBefore }}
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
  usages: [digital signature, server auth]
  {{- with $names }}
  dnsNames:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $addresses }}
  ipAddresses:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
