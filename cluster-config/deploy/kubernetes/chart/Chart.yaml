apiVersion: v2
name: florin
description: A replicated wallet ledger
version: 2.0.0
appVersion: 2.0.0
kubeVersion: ">=1.27.0-0"
