# For clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "stan.name" . }}
  labels:
    {{- include "stan.labels" . | nindent 4 }}
spec:
  selector:
    app: {{ include "stan.name" . }}
  ports:
    {{- if not .Values.stan.nats.url }}
    - name: client
      port: 4222
      targetPort: client
    {{- end }}
    {{- range $name, $port := include "stan.linkPorts" . | fromYaml }}
    - name: {{ $name }}
      port: {{ $port }}
      targetPort: {{ $name }}
    {{- end }}
    - name: monitor
      port: 8222
      targetPort: monitor
---
# For connections between the nodes. They have to find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "stan.nodes" . }}
  labels:
    {{- include "stan.labels" . | nindent 4 }}
    part: nodes
spec:
  selector:
    app: {{ include "stan.name" . }}
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    {{- if not .Values.stan.nats.url }}
    - name: client
      port: 4222
    {{- end }}
    {{- range $name, $port := include "stan.linkPorts" . | fromYaml }}
    - name: {{ $name }}
      port: {{ $port }}
    {{- end }}
    - name: peers
      port: 6222
    - name: raft
      port: 6223
    - name: monitor
      port: 8222
