{{- if not .Values.tls.existingSecret }}
{{- $name := .Release.Name }}
# One certificate for all pods. They take a renewed one without a restart.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-members
spec:
  secretName: {{ $name }}-members
  commonName: {{ $name }}-members
  dnsNames: ["*.{{ $name }}-members", "*.{{ $name }}-members.{{ .Release.Namespace }}.svc"]
  duration: 168h
  usages: [digital signature, key encipherment, server auth, client auth]
  issuerRef: {name: {{ $name }}-authority}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-client
spec:
  secretName: {{ $name }}-client
  commonName: {{ $name }}-client
  usages: [digital signature, key encipherment, client auth]
  privateKey: {encoding: PKCS8}
  additionalOutputFormats: [{type: CombinedPEM}] # ZooKeeper's client reads the key and the certificate from one file
  issuerRef: {name: {{ $name }}-authority}
---
# An authority for this release alone, so that no other one can join its quorum.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-authority
spec:
  ca: {secretName: {{ $name }}-authority}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-authority
spec:
  isCA: true
  secretName: {{ $name }}-authority
  commonName: {{ $name }}-authority
  duration: 87600h
  privateKey: {rotationPolicy: Never} # so that a renewal keeps the members' certificates valid
  issuerRef: {name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
spec:
  selfSigned: {}
{{- end }}
