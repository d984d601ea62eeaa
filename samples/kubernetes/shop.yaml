# A Spring Boot application whose pods are their own quorum: see docs/guide/kubernetes.md.
# It needs Kubernetes 1.30 and cert-manager. Replace the image, and the name "shop" everywhere.

apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  serviceName: shop-members
  replicas: 3 # 3 to 63; the first three vote. Each kubectl apply returns to this number
  podManagementPolicy: Parallel # no pod is ready before a quorum runs
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8081"
        prometheus.io/path: /actuator/prometheus
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10002
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity: # a node with two voters takes the quorum with it; require this if you have enough nodes
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: shop}
      containers:
        - name: shop
          image: registry.example/shop:1
          env:
            # The three settings of the member.
            - {name: QUORATE_MEMBER_ADDRESSES, value: "shop-{ordinal}.shop-members:7400"}
            - {name: QUORATE_MEMBER_DIRECTORY, value: /data/quorate}
            - {name: QUORATE_MEMBER_TLS_DIRECTORY, value: /tls}
            # The supervisor may write to this map, so read only named keys. Other variables could run code in the pod.
            - name: QUORATE_MEMBER_BOOTSTRAP
              valueFrom:
                configMapKeyRef: {name: shop-bootstrap, key: QUORATE_MEMBER_BOOTSTRAP, optional: true}
            # No pod starts if the map was deleted, because it could begin a second cluster.
            - name: BOOTSTRAP_MAP_EXISTS
              valueFrom:
                configMapKeyRef: {name: shop-bootstrap, key: exists}
            # No pod is ready without a quorum. The supervisor and the disruption budget rely on that.
            - {name: QUORATE_REQUIREDFORHEALTH, value: "true"}
            # Optional: a loopback port for the command line, which kubectl port-forward reaches.
            - {name: QUORATE_MEMBER_ZOOKEEPER_PORT, value: "2181"}
            # Probes, health and metrics, on a port that the service "shop" does not publish.
            - {name: MANAGEMENT_SERVER_PORT, value: "8081"}
            - {name: MANAGEMENT_ENDPOINT_HEALTH_PROBES_ENABLED, value: "true"}
            - {name: MANAGEMENT_ENDPOINT_HEALTH_SHOWDETAILS, value: always}
            - {name: MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE, value: "health,prometheus"}
            # A full heap can leave a client that never recovers, so the JVM exits then.
            # By default the JVM keeps the former address of a pod for 30 seconds.
            - name: JDK_JAVA_OPTIONS
              value: >-
                -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError
                -Dsun.net.inetaddr.ttl=2 -Dsun.net.inetaddr.negative.ttl=1
          ports:
            - {name: http, containerPort: 8080}
            - {name: management, containerPort: 8081}
            - {name: members, containerPort: 7400}
          startupProbe: # longer than the start waits for its name and for a quorum
            httpGet: {path: /actuator/health/liveness, port: management}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: management}
            periodSeconds: 2
            timeoutSeconds: 2
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: management}
            periodSeconds: 10
            timeoutSeconds: 5
          lifecycle:
            preStop: # until the service sends no more requests
              sleep: {seconds: 5}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tls, mountPath: /tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tls
          secret: {secretName: shop-members, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
---
# Gives each pod its name.
apiVersion: v1
kind: Service
metadata:
  name: shop-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true # members must find each other before they are ready
  selector: {app: shop}
  ports:
    - {name: members, port: 7400, targetPort: members}
---
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector: {app: shop}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1 # the supervisor below allows all evictions while no pod is ready
  selector:
    matchLabels: {app: shop}
---
# One certificate for all pods. They take a renewed one without a restart.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: shop-members
spec:
  secretName: shop-members
  commonName: shop-members
  dnsNames: ["*.shop-members"]
  duration: 168h
  usages: [digital signature, key encipherment, server auth, client auth]
  issuerRef: {name: shop-authority}
---
# An authority for this application alone, so that no other one can join its quorum.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: shop-authority
spec:
  ca: {secretName: shop-authority}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: shop-authority
spec:
  isCA: true
  secretName: shop-authority
  commonName: shop-authority
  duration: 87600h
  privateKey: {rotationPolicy: Never} # so that a renewal keeps the members' certificates valid
  issuerRef: {name: shop-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: shop-self-signed
spec:
  selfSigned: {}
---
# All further parts belong to the supervisor.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop-supervisor
---
# The supervisor writes QUORATE_MEMBER_BOOTSTRAP=false into this map once the cluster has begun.
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-bootstrap
data:
  exists: "true"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shop-supervisor
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [shop], verbs: [get]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], resourceNames: [shop], verbs: [get, patch]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [shop-bootstrap], verbs: [get, patch]}
  - apiGroups: [""]
    resources: [pods]
    resourceNames: [shop-0, shop-1, shop-2, shop-3, shop-4, shop-5, shop-6]
    verbs: [get, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shop-supervisor
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop-supervisor}
subjects:
  - {kind: ServiceAccount, name: shop-supervisor}
---
# Lets corrections and drains proceed while no pod is ready. The members do not need it to serve.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop-supervisor
spec:
  selector:
    matchLabels: {app: shop-supervisor}
  template:
    metadata:
      labels: {app: shop-supervisor}
    spec:
      enableServiceLinks: false
      serviceAccountName: shop-supervisor
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: supervisor
          image: alpine/kubectl:1.34.1 # any image with sh, timeout and kubectl
          env:
            - {name: NAME, value: shop}
            - {name: HOME, value: /tmp}
          command:
            - sh
            - -c
            - |
              # Supervises the StatefulSet $NAME. Its disruption budget has the same name.
              trap exit TERM
              kube() { timeout 60 kubectl "$@"; }

              # Sets whether a drain may evict pods that are not ready, and notes the last update that began with a ready pod.
              budget() {
                kube patch pdb "$NAME" --type merge --patch "
                  spec: {unhealthyPodEvictionPolicy: $1}
                  metadata: {annotations: {quorate.io/rolling: $2}}"
              }

              # The cluster exists, so pods that lose their volumes must not begin another one.
              with_ready_pods() {
                budget IfHealthyBudget "$1" &&
                  kube patch configmap "$NAME-bootstrap" --patch '{"data": {"QUORATE_MEMBER_BOOTSTRAP": "false"}}'
              }

              # Kubernetes would update one pod and wait until it is ready, which it cannot become alone.
              without_ready_pods() {
                rolling=$(kube get pdb "$NAME" -o 'jsonpath={.metadata.annotations.quorate\.io/rolling}') || return
                if [ "$1" = "$rolling" ]; then
                  # This update is older than the outage, and may be its cause.
                  budget AlwaysAllow "$rolling"
                  return
                fi
                budget AlwaysAllow none || return
                # Only the first seven pods can vote.
                outdated=$(kube get pod $(printf "$NAME-%s " 0 1 2 3 4 5 6) --ignore-not-found \
                  -o "jsonpath={.items[?(@.metadata.labels.controller-revision-hash!='$1')].metadata.name}") || return
                [ -z "$outdated" ] || kube delete pod $outdated --ignore-not-found --wait=false
              }

              handled=
              while sleep 5; do
                state=$(kube get statefulset "$NAME" -o 'jsonpath={.status.updateRevision}/{.status.readyReplicas}') || continue
                case $state in
                  "$handled" | /*) continue ;;
                  */ | */0) without_ready_pods "${state%/*}" ;;
                  *) with_ready_pods "${state%/*}" ;;
                esac && handled=$state && echo "handled revision/ready pods: $state"
              done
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
