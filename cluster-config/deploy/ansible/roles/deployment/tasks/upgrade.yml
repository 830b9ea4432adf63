---
- name: Check that the archiver will start again
  ansible.builtin.assert:
    that: found.facts.archiver.encrypts or not found.facts.archiver.uploads
    fail_msg: >-
      The archiver uploads without --recipient, and would not start after the upgrade. Add --recipient to
      ARCHIVE_OPTIONS in /etc/florin/archive.env; see docs/operating/archive.md#set-up.
    quiet: true
  when: is_archiver
  any_errors_fatal: true

- name: Install the package, which restarts nothing
  ansible.builtin.import_tasks: packages.yml
  vars:
    packages: [florin]
  when: not florin_reboot | bool
  throttle: 1

- name: Find the services that run a replaced program
  florin.cluster.host_facts:
  when: not florin_reboot | bool

- name: Restart each shard
  ansible.builtin.import_tasks: rolling.yml
  vars:
    reason: "{{ 'reboot' if florin_reboot | bool else 'outdated' }}"
    restart: "{{ '-m reboot' if florin_reboot | bool else '-m raw -a \"systemctl restart florind\"' }}"

- name: Reboot an archiver's host that has no node
  ansible.builtin.reboot:
  when: florin_reboot | bool and not has_node

- name: Restart the archiver
  ansible.builtin.systemd:
    name: florin-archive
    state: restarted
  when: is_archiver and not florin_reboot | bool and ansible_facts.florin.archiver.outdated
