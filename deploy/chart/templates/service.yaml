{{- if eq .Values.role "seed" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name | quote }}
  labels: { app.kubernetes.io/name: fedactors, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
  annotations: {{ .Values.service.annotations | toJson }}
spec:
  type: {{ .Values.service.type }}
  # The seed node's certificate must include the name that sites connect to. TLS must be passed through, not terminated.
  selector: { app.kubernetes.io/instance: {{ .Release.Name | quote }} }
  ports: [{ name: https, port: 7443, targetPort: https{{ if .Values.service.nodePort }}, nodePort: {{ .Values.service.nodePort }}{{ end }} }]
{{- end }}
