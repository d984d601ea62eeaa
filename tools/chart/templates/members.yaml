{{- $name := .Release.Name }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) }}
{{- fail "the name of the release becomes a host name: use at most 52 letters, digits and hyphens, and begin with a letter" }}
{{- end }}
{{- $env := include "quorate.env" . | fromYaml }}
{{- range keys .Values.env }}
{{- if or (hasKey $env .) (eq . "QUORATE_MEMBER_BOOTSTRAP") }}
{{- fail (printf "remove env.%s, because the chart sets it" .) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.selector" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-members
  replicas: 3
  podManagementPolicy: Parallel # no pod is ready before a quorum runs
  selector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "quorate.selector" . | nindent 8 }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "2182"
        prometheus.io/path: /metrics
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 120 # includes the pause of preStop
      securityContext:
        runAsNonRoot: true
        fsGroup: 10002
        seccompProfile: {type: RuntimeDefault}
      {{- if .Values.oneMemberPerNode }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "quorate.selector" . | nindent 18 }}
      {{- end }}
      containers:
        - name: quorate
          image: {{ required "set image to one that you have built from Quorate's Dockerfile" .Values.image | quote }}
          env:
            {{- range $key, $value := merge $env .Values.env }}
            - {name: {{ quote $key }}, value: {{ quote $value }}}
            {{- end }}
            # The supervisor may write to this map, so read only named keys. Other variables could run code in the pod.
            - name: QUORATE_MEMBER_BOOTSTRAP
              valueFrom:
                configMapKeyRef: {name: {{ $name }}-bootstrap, key: QUORATE_MEMBER_BOOTSTRAP, optional: true}
            # No pod starts if the map was deleted, because it could begin a second cluster.
            - name: BOOTSTRAP_MAP_EXISTS
              valueFrom:
                configMapKeyRef: {name: {{ $name }}-bootstrap, key: exists}
          ports:
            - {name: monitor, containerPort: 2182}
            - {name: clients, containerPort: 2281}
            - {name: members, containerPort: 7400}
          startupProbe:
            httpGet: {path: /live, port: monitor}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet: {path: /ready, port: monitor}
            periodSeconds: 2
            timeoutSeconds: 2
          livenessProbe:
            httpGet: {path: /live, port: monitor}
            periodSeconds: 10
            timeoutSeconds: 5
          lifecycle:
            # A client's JVM caches an address for 30 seconds. This member keeps serving until the clients can find
            # the pod that was replaced before it. The action sleep needs Kubernetes 1.30, as Chart.yaml says.
            preStop:
              sleep: {seconds: 30}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: backups, mountPath: /backups}
            - {name: tls, mountPath: /tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tls
          secret:
            secretName: {{ .Values.tls.existingSecret | default (printf "%s-members" $name) | quote }}
            defaultMode: 0440
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {{- include "quorate.claim" .Values.storage | nindent 8 }}
    - metadata: {name: backups}
      spec: {{- include "quorate.claim" .Values.backups.storage | nindent 8 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
  labels: {{- include "quorate.selector" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # members must find each other before they are ready
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - {name: clients, port: 2281, targetPort: clients}
    - {name: members, port: 7400, targetPort: members}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
{{- if .Values.metrics.podMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{ toJson .Values.metrics.podMonitor.labels }}
spec:
  selector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: monitor
{{- end }}
