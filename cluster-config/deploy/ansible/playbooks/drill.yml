---
# Ansible logs in to no host of the site. The workstation only reads the site's API.
- name: Check that the drill has a host
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check the inventory
      ansible.builtin.assert:
        quiet: true
        that:
          - groups.florin_drill | default([]) | length == 1
          - groups.florin | default([]) | length > 0
          - groups.florin_archiver | default([]) | length == 1
          - groups.florin_drill[0] not in groups.florin + groups.florin_archiver
        fail_msg: >-
          The drill needs the site's inventory, and one host in the group florin_drill.
          That host must be in neither florin nor florin_archiver.

- name: Rehearse a restore
  hosts: florin_drill
  gather_facts: false
  become: true
  tasks:
    - name: Begin
      ansible.builtin.include_role: {name: florin.cluster.deployment, tasks_from: drill}
