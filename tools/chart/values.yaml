# Required. Build it from the Dockerfile in the archive of the command line.
image: ""
imagePullSecrets: []

# The data volume of each member. Kubernetes refuses a later change. An empty class is the default one.
storage:
  size: 2Gi
  className: ""

backups:
  interval: 1h
  keep: 24
  # Each member gets a second volume. Choose a class that survives the loss of the data volumes.
  storage:
    size: 10Gi
    className: ""

tls:
  # A secret of your own with tls.crt, tls.key and ca.crt. By default cert-manager issues all certificates.
  # The certificate needs the usages server auth and client auth, the subject CN=RELEASE-members, and the names
  # *.RELEASE-members and *.RELEASE-members.NAMESPACE.svc.
  existingSecret: ""

clients:
  # The subjects of further certificates that may use the whole tree, beside CN=RELEASE-client.
  trustedSubjects: []
  # The children of the root that each client with a certificate of the same authority may use, such as /kafka.
  openPaths: []

metrics:
  # The pods always have the annotations prometheus.io/*. This adds a PodMonitor for the Prometheus Operator.
  podMonitor:
    enabled: false
    labels: {}

# Further variables, such as QUORATE_MEMBER_ELECTION_TIMEOUT: 2s.
env: {}

resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# A node with two members takes the quorum with it. Turn this off only for a trial on fewer than three nodes.
oneMemberPerNode: true
nodeSelector: {}
tolerations: []

supervisor:
  # Any image with sh, timeout and kubectl.
  image: alpine/kubectl:1.34.1
