{{- $name := .Release.Name }}
# The supervisor writes QUORATE_MEMBER_BOOTSTRAP=false into this map once the cluster has begun.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-bootstrap
data:
  exists: "true"
---
# Lets corrections and drains proceed while no pod is ready. The members do not need it to serve.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-supervisor
spec:
  selector:
    matchLabels: {app: {{ $name }}-supervisor}
  template:
    metadata:
      labels: {app: {{ $name }}-supervisor}
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}-supervisor
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: supervisor
          image: {{ quote .Values.supervisor.image }}
          env:
            - {name: NAME, value: {{ $name }}}
            - {name: HOME, value: /tmp}
          command:
            - sh
            - -c
            - |
              {{- .Files.Get "files/supervisor.sh" | trim | nindent 14 }}
          resources:
            requests: {cpu: 20m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-supervisor
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-supervisor
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], resourceNames: [{{ $name }}], verbs: [get, patch]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-bootstrap], verbs: [get, patch]}
  - apiGroups: [""]
    resources: [pods]
    resourceNames: [{{ range until 6 }}{{ $name }}-{{ . }}, {{ end }}{{ $name }}-6]
    verbs: [get, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-supervisor
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-supervisor}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-supervisor}
