---
# Secrets from before 0.9.0 have no file node-hosts, and the env of 0.7.0 names only the home shard's hosts.
- name: Add the hosts of node-hosts, env and prometheus.yml
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: florin_former
    ansible_user: "{{ omit if item in groups.all else ansible_user | default(omit) }}"
  loop: "{{ (listed + served) | unique }}"
  vars:
    list_file: "{{ secrets_dir }}/node-hosts"
    listed: "{{ lookup('file', list_file) | regex_findall('(?m)^[^#A-Za-z0-9]*([A-Za-z0-9][A-Za-z0-9._-]*)') if list_file is file else [] }}"
    served: "{{ query('file', secrets_dir ~ '/env', secrets_dir ~ '/prometheus.yml') | join | regex_findall('([A-Za-z0-9._-]+):844[34]') }}"
  changed_when: false
