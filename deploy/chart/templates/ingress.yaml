{{- with .Values.ingress }}
{{- if .host }}
{{- if ne $.Values.role "seed" }}{{ fail "ingress.host needs role=seed, because a node accepts no connections" }}{{ end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $.Release.Name | quote }}
  labels: { app.kubernetes.io/name: fedactors, app.kubernetes.io/instance: {{ $.Release.Name | quote }} }
  annotations: {{ .annotations | toJson }}
spec:
  {{- if .className }}
  ingressClassName: {{ .className | quote }}
  {{- end }}
  tls:
    - hosts: [{{ .host | quote }}]
      {{- if .tlsSecret }}
      secretName: {{ .tlsSecret | quote }}
      {{- end }}
  rules:
    - host: {{ .host | quote }}
      http:
        paths:
          - path: {{ .path | quote }}
            pathType: Prefix
            backend: { service: { name: {{ $.Release.Name | quote }}, port: { number: 7443 } } }
{{- else if or .className .tlsSecret .annotations (ne .path "/") }}
{{- fail "the values of ingress have no effect without ingress.host" }}
{{- end }}
{{- end }}
