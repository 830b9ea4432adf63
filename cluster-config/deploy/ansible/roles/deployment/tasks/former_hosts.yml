---
# The env of release 0.7.0 names only the home shard's hosts.
- name: Add the hosts of env and prometheus.yml
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: florin_former
    ansible_user: "{{ omit if item in groups.all else ansible_user | default(omit) }}"
  loop: "{{ query('file', secrets_dir ~ '/env', secrets_dir ~ '/prometheus.yml') | join | regex_findall('([A-Za-z0-9._-]+):844[34]') | unique }}"
  changed_when: false
