{{- with .Values.loadBalancer }}
{{- if .enabled }}
{{- $name := include "stan.name" $ }}
{{- $balancer := . }}
{{- range $i := until (ternary (int (include "stan.replicas" $)) 1 .perPod) }}
{{- $target := ternary (printf "%s-%d" $name $i) $name $balancer.perPod }}
---
# For clients outside of Kubernetes. The monitoring port stays inside.
apiVersion: v1
kind: Service
metadata:
  name: {{ $target }}-external
  labels:
    {{- include "stan.labels" $ | nindent 4 }}
  {{- with $balancer.annotations }}
  annotations:
    {{- toYaml . | replace "$(POD_NAME)" $target | nindent 4 }}
  {{- end }}
spec:
  type: LoadBalancer
  externalTrafficPolicy: {{ $balancer.externalTrafficPolicy }}
  {{- with $balancer.class }}
  loadBalancerClass: {{ . }}
  {{- end }}
  {{- with $balancer.sourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    app: {{ $name }}
    {{- if $balancer.perPod }}
    statefulset.kubernetes.io/pod-name: {{ $target }}
    {{- end }}
  ports:
    - name: client
      port: {{ $balancer.port }}
      targetPort: client
    {{- range $link, $port := include "stan.linkPorts" $ | fromYaml }}
    {{- if (get $.Values $link).loadBalancer }}
    - name: {{ $link }}
      port: {{ $port }}
      targetPort: {{ $link }}
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
