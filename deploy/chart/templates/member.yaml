apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name | quote }}
  labels: { app.kubernetes.io/name: fedactors, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
spec:
  # A kit identifies one process. A second replica would evict the first.
  replicas: 1
  serviceName: {{ .Release.Name | quote }}
  selector:
    matchLabels: { app.kubernetes.io/instance: {{ .Release.Name | quote }} }
  template:
    metadata:
      labels: { app.kubernetes.io/name: fedactors, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
    spec:
      # Required by the restricted Pod Security Standard.
      # The sandbox for a run's code needs no capability: RuntimeDefault allows Landlock and seccomp.
      securityContext: { runAsNonRoot: true, runAsUser: 1654, runAsGroup: 1654, fsGroup: 1654, seccompProfile: { type: RuntimeDefault } }
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ .Values.imagePullSecrets | toJson }}
      nodeSelector: {{ .Values.nodeSelector | toJson }}
      tolerations: {{ .Values.tolerations | toJson }}
      initContainers:
        # Copy the kit, because a secret is read-only and its files are readable by other users.
        # The volume may have later certificates and lists than the secret, so only the first pod copies those. The process
        # then installs whatever is newer from the link "incoming", at its start and while it runs.
        - name: kit
          image: {{ .Values.image | quote }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          command:
            - bash
            - -ec
            - |
              umask 077 && mkdir -p /member/kit && cd /member/kit
              for file in /secret/*; do
                name=${file##*/}
                case $name in site.pem | site.key | ca.pem | revoked.crl | revoked.seen | revoked.kept | publication.json)
                  if [ -f "$name" ] && [ ! -L "$name" ]; then continue; fi
                esac
                cp -L --remove-destination "$file" .
              done
              if [ -f site.key ]; then chmod 600 site.key; fi
              ln -sfn /secret incoming
          resources: {{ .Values.resources | toJson }}
          securityContext: &contained { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: secret, mountPath: /secret, readOnly: true }
            - { name: member, mountPath: /member }
      containers:
        - name: {{ .Values.role }}
          image: {{ .Values.image | quote }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          args:
            - {{ .Values.role }}
            - --kit
            - /member/kit
            {{- if eq .Values.role "node" }}
            - --set
            - node.probes="0.0.0.0:8080"
            {{- end }}
            {{- if .Values.ingress.host }}
            - --set
            - seed-node.advertise="wss://{{ .Values.ingress.host }}{{ .Values.ingress.path }}"
            {{- end }}
            {{- range .Values.settings }}
            - --set
            - {{ . | quote }}
            {{- end }}
          env: {{ .Values.env | toJson }}
          {{- if eq .Values.role "seed" }}
          ports: [{ name: https, containerPort: 7443 }]
          startupProbe: { tcpSocket: { port: https }, periodSeconds: 2, failureThreshold: 60 }
          readinessProbe: { tcpSocket: { port: https } }
          livenessProbe: { tcpSocket: { port: https }, periodSeconds: 20, failureThreshold: 6 }
          {{- else }}
          # A node is ready while a seed node responds. Otherwise it keeps reconnecting and needs no restart.
          ports: [{ name: probes, containerPort: 8080 }]
          startupProbe: { httpGet: { path: /livez, port: probes }, periodSeconds: 2, failureThreshold: 60 }
          readinessProbe: { httpGet: { path: /readyz, port: probes }, timeoutSeconds: 5 }
          livenessProbe: { httpGet: { path: /livez, port: probes }, timeoutSeconds: 10, periodSeconds: 20, failureThreshold: 6 }
          {{- end }}
          securityContext: *contained
          resources: {{ .Values.resources | toJson }}
          volumeMounts:
            - { name: secret, mountPath: /secret, readOnly: true }
            - { name: member, mountPath: /member }
            - { name: shared-memory, mountPath: /dev/shm }
            {{- if .Values.data }}
            - { name: data, mountPath: /data, readOnly: true }
            {{- end }}
      volumes:
        - name: secret
          secret: { secretName: {{ required "kit must name a secret. Create one: kubectl create secret generic NAME --from-file=kits/NAME" .Values.kit | quote }} }
        # A container's usual 64 MB are too little for the batches that a data loader's workers pass on.
        - name: shared-memory
          emptyDir: { medium: Memory, sizeLimit: {{ .Values.sharedMemory }} }
        {{- if .Values.data }}
        - name: data
          persistentVolumeClaim: { claimName: {{ .Values.data | quote }}, readOnly: true }
        {{- end }}
  volumeClaimTemplates:
    - metadata: { name: member }
      spec:
        accessModes: [ReadWriteOnce]
        {{- if .Values.storageClass }}
        storageClassName: {{ .Values.storageClass | quote }}
        {{- end }}
        resources: { requests: { storage: {{ .Values.storage }} } }
