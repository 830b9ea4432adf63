---
namespace: florin
name: cluster
version: 3.0.0
description: Installs and maintains a Florin deployment on Debian hosts
readme: README.md
authors: [The Florin maintainers]
tags: [database]
