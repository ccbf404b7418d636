{{- if eq .Values.role "seed" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name | quote }}
  labels: { app.kubernetes.io/name: fedactors, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
  annotations: {{ .Values.service.annotations | toJson }}
spec:
  type: {{ .Values.service.type }}
  # The seed node's certificate must include the name that sites connect to. Only the Ingress may end TLS.
  selector: { app.kubernetes.io/instance: {{ .Release.Name | quote }} }
  # Some ingress controllers speak TLS to a port named https, and would not trust the seed node.
  ports: [{ name: {{ if .Values.ingress.host }}seed{{ else }}https{{ end }}, port: 7443, targetPort: https{{ if .Values.service.nodePort }}, nodePort: {{ .Values.service.nodePort }}{{ end }} }]
{{- end }}
