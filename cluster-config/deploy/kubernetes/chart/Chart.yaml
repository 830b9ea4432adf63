apiVersion: v2
name: florin
description: A replicated wallet ledger
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.27.0-0"
