{{- if eq .Values.role "seed" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name | quote }}
  labels: { app.kubernetes.io/name: fedactors, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
  annotations: {{ .Values.service.annotations | toJson }}
spec:
  type: {{ .Values.service.type }}
  # Data centres elsewhere dial this name: the seed's certificate has to have it, and traffic has to arrive as it was sent (no TLS in between).
  selector: { app.kubernetes.io/instance: {{ .Release.Name | quote }} }
  ports: [{ name: https, port: 7443, targetPort: https{{ if .Values.service.nodePort }}, nodePort: {{ .Values.service.nodePort }}{{ end }} }]
{{- end }}
