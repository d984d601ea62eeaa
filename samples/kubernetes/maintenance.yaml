# A pod with the settings of shop-0, in which you run the command line: see docs/guide/kubernetes.md.

apiVersion: v1
kind: Pod
metadata:
  name: shop-maintenance
spec:
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10002
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: java
      image: eclipse-temurin:25-jre
      command: [sleep, infinity]
      env:
        - {name: QUORATE_MEMBER_ADDRESSES, value: "shop-{ordinal}.shop-members:7400"}
        - {name: QUORATE_MEMBER_DIRECTORY, value: /data/quorate}
        - {name: QUORATE_MEMBER_TLS_DIRECTORY, value: /tls}
        - {name: QUORATE_MEMBER_ORDINAL, value: "0"}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tls, mountPath: /tls, readOnly: true}
  volumes:
    - name: tls
      secret: {secretName: shop-members, defaultMode: 0440}
    - name: data
      emptyDir: {} # for a recovery instead: persistentVolumeClaim: {claimName: data-shop-2}
