apiVersion: v2
name: florin
description: A replicated wallet ledger
version: 3.0.0
appVersion: 3.0.0
kubeVersion: ">=1.27.0-0"
