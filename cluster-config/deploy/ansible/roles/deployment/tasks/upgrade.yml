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

- name: Find out whether Prometheus has a key
  ansible.builtin.set_fact:
    lacks_metrics_key: >-
      {{ not florin_reboot | bool and
         'prometheus.key' not in lookup('file', secrets_dir ~ '/prometheus.yml', errors='ignore') | default('', true) }}
  run_once: true

# An upgraded node would refuse Prometheus. The playbooks do not know Prometheus's host.
- name: Give Prometheus a key before any node needs it
  when: lacks_metrics_key | bool
  run_once: true
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}
  block:
    - name: Create the key
      ansible.builtin.import_tasks: prometheus_key.yml

    - name: Name the key in prometheus.yml
      florin.cluster.files:
        files:
          - {path: "{{ secrets_dir }}/prometheus.yml", mode: "0644", content: "{{ lookup('template', 'prometheus.yml.j2') }}"}

    - name: Stop, so that the site keeps its monitoring
      ansible.builtin.fail:
        msg: >-
          Give Prometheus its key, because /metrics will need one. No host was changed. Copy prometheus.key
          and prometheus.yml from {{ secrets_dir }} to Prometheus's directory, let Prometheus's
          user read the key, and reload Prometheus. Then repeat this playbook.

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
