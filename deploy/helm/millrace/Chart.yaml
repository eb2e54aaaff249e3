apiVersion: v2
name: millrace
description: A cluster of Millrace, with an optional schema registry, Kafka Connect and console.
type: application
version: 0.11.0
kubeVersion: '>=1.27.0-0'
