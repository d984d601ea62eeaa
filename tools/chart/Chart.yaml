apiVersion: v2
name: quorate
description: Three members of Quorate that serve ZooKeeper clients over TLS, with scheduled backups
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.30.0-0"
