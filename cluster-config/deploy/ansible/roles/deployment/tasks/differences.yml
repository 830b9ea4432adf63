---
# Changes nothing. The tasks that write the files run in check mode, so they overlook no variable.
- name: Compare the nodes' files
  ansible.builtin.import_tasks: node_files.yml
  check_mode: true
  when: florin_action == 'install' and has_node and not node.format

- name: Compare the archiver's files
  ansible.builtin.include_tasks: archiver.yml
  when: previews and is_archiver and found.facts.archiver.configured and plan.shards.values() | map(attribute='founding') is not any

- name: Compare the workstation's files
  ansible.builtin.include_tasks:
    file: workstation.yml
    apply: {run_once: true, delegate_to: localhost, become: false, vars: {ansible_become: false}}
  when: previews and plan.shards.values() | map(attribute='founding') is not any

- name: Show the differences
  ansible.builtin.debug:
    msg: "{{ (lookup('template', 'differences.j2') or '').splitlines() }}"
  run_once: true
  when: previews

- name: Try the call of Ansible that a rolling restart needs
  ansible.builtin.command:
    cmd: "{{ nested_ansible }} {{ to_restart.split() | join(',') }} -m raw -a true"
    chdir: "{{ operator_dir }}"
  when: (to_restart or '').split() | length > 0
  run_once: true
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}
  check_mode: false
  changed_when: false
