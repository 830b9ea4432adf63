---
# In the plays of a restore, a host with a failed disk or login counts as one that does not answer.
- name: Read each host's state
  florin.cluster.host_facts:
    names: "{{ groups.florin | default([]) }}"
  register: found
  ignore_unreachable: true
  ignore_errors: "{{ florin_step is defined }}"
  any_errors_fatal: false

- name: Read each host's data
  florin.cluster.restore: {step: facts, data_dir: "{{ found.facts.data_dir }}"}
  register: stored
  ignore_unreachable: true
  ignore_errors: true
  any_errors_fatal: false
  when: florin_action == 'restore' and 'florin' in found.facts.packages | default([])

- name: Describe each host
  ansible.builtin.set_fact:
    described: >-
      {{ {'name': inventory_hostname, 'site': florin_site | string, 'reports': florin_reports | bool,
          'listen': florin_listen, 'archives': 'florin_archiver' in group_names,
          'remembered': 'florin_former' in group_names, 'listens': found.facts.active | default(false),
          'names_sample': florin_haproxy_sample is defined, 'names_remote': florin_archive_remote is defined,
          'wanted': {'settings': florin_settings, 'names': florin_public_name | default(''),
                     'api_pem': florin_api_pem | default(''), 'package': florin_package | default('', true),
                     'sample': florin_haproxy_sample | default(''), 'trusted': florin_trusted_clients is truthy,
                     'archive_options': florin_archive_options | default('') is truthy} }
         | combine({'shard': florin_shard | string} if 'florin' in group_names else {},
                   {'facts': found.facts, 'data': stored.result | default({})} if is_read else {}) }}
  vars:
    is_read: "{{ 'facts' in found and (stored is skipped or 'result' in stored) }}"

- name: Check the inventory
  ansible.builtin.assert:
    quiet: true
    that:
      - groups.florin | default([]) | length > 0
      - groups.florin_archiver | default([]) | length == 1
      - florin_cluster is defined and florin_public_name | default(none) is string
      - ansible_play_hosts_all is superset(groups.florin + groups.florin_archiver + (groups.florin_former if florin_action == 'restore' else []))
      - florin_action != 'replace' or florin_lost is defined
    fail_msg: >-
      The inventory needs the group florin, one host in florin_archiver, florin_cluster and florin_public_name.
      The playbooks take no --limit, and replace needs -e florin_lost=HOST.
  run_once: true

- name: Stop if a host has answered with an error
  ansible.builtin.assert:
    quiet: true
    that: ansible_play_hosts | length == ansible_play_hosts_all | length
  run_once: true

- name: Ask florinctl for a plan
  florin.cluster.plan:
    directory: "{{ secrets_dir }}"
    cluster: "{{ florin_cluster }}"
    request:
      action: "{{ florin_action }}"
      base: "{{ base_dir }}"
      voting_site: "{{ florin_voting_site | string }}"
      lost: "{{ florin_lost if florin_action == 'replace' else '' }}"
      new: "{{ florin_new if florin_action == 'replace' else '' }}"
      hosts: "{{ ansible_play_hosts_all | map('extract', hostvars, 'described') | list }}"
      restore:
        step: "{{ florin_step | default('') }}"
        point: "{{ restore_planned.point | default({}) }}"
        planned_remote: "{{ restore_planned.remote | default({}) }}"
        remote: "{{ restore_listed.remote | default({}) }}"
        over: "{{ florin_restore_over | default(0) }}"
        fenced: "{{ florin_fenced | default('') }}"
        request: "{{ restore_request }}"
  register: planned
  run_once: true
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}

- name: Show the plan
  ansible.builtin.debug:
    var: plan
  run_once: true
  when: ansible_check_mode

- name: Leave the other hosts alone
  ansible.builtin.meta: end_host
  when: not (has_node or is_archiver or florin_action == 'restore')

- name: Find what will change
  ansible.builtin.include_tasks: differences.yml
  when: florin_action in ('install', 'upgrade')

- name: Carry out the plan
  ansible.builtin.include_tasks:
    file: "{{ 'install' if florin_action == 'replace' else florin_action }}.yml"
  when: not ansible_check_mode
