apiVersion: v2
name: trifecta
description: A masterless distributed autocomplete database
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.30.0-0"
