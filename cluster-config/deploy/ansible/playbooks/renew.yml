---
- name: Renew every certificate
  hosts: florin:florin_archiver
  gather_facts: false
  become: true
  any_errors_fatal: true
  roles:
    - role: florin.cluster.deployment
      florin_action: renew
