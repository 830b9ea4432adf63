apiVersion: v2
name: florin
description: A replicated wallet ledger
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.27.0-0"
