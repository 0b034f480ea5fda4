apiVersion: v2
name: synod
description: A cluster of Synod, a Multi-Paxos replication engine for the JVM
type: application
version: 0.2.0
appVersion: 0.2.0
kubeVersion: ">=1.25.0-0"
