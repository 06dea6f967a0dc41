apiVersion: v2
name: fairlead
description: A Fairlead cluster, which is a service registry, config center and etcd-compatible key-value store
type: application
version: 0.2.0
appVersion: "0.1.0"
kubeVersion: ">=1.25.0-0"
