apiVersion: v2
name: fastlog
description: A log broker that speaks the Kafka protocol and acknowledges what is on disk.
type: application
kubeVersion: ">=1.27.0-0"
# Packaging sets both to the version of the program.
version: 0.10.0
appVersion: 0.10.0
