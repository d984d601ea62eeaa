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
            # Optional: a loopback port for the command line, which kubectl port-forward reaches.
            - {name: QUORATE_MEMBER_ZOOKEEPER_PORT, value: "2181"}
            # Probes, health and metrics, on a port that the service "shop" does not publish.
            - {name: MANAGEMENT_SERVER_PORT, value: "8081"}
            - {name: MANAGEMENT_ENDPOINT_HEALTH_PROBES_ENABLED, value: "true"}
            - {name: MANAGEMENT_ENDPOINT_HEALTH_SHOWDETAILS, value: always}
            - {name: MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE, value: "health,prometheus"}
            # By default the JVM keeps the former address of a pod for 30 seconds.
            - name: JDK_JAVA_OPTIONS
              value: -XX:MaxRAMPercentage=60 -Dsun.net.inetaddr.ttl=2 -Dsun.net.inetaddr.negative.ttl=1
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
  maxUnavailable: 1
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
