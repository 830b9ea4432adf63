---
- name: Create the secrets of new shards
  ansible.builtin.script: create-secrets.sh {{ [secrets_dir, item.value.directory, item.value.cluster_id] | map('quote') | join(' ') }}
  loop: "{{ plan.shards | dict2items | selectattr('value.founding') | list }}"
  loop_control: {label: "{{ item.key }}"}

# node-hosts comes first: it keeps the old hosts that a restore takes out of env.
- name: Write the workstation's files
  florin.cluster.files:
    files:
      - {path: "{{ secrets_dir }}/node-hosts", mode: "0644", content: "{{ planned.node_hosts }}"}
      - {path: "{{ secrets_dir }}/ca.crt", mode: "0644", content: "{{ lookup('template', 'ca.crt.j2') }}"}
      - {path: "{{ secrets_dir }}/env", mode: "0644", content: "{{ lookup('template', 'env.j2') }}"}
      - {path: "{{ secrets_dir }}/prometheus.yml", mode: "0644", content: "{{ lookup('template', 'prometheus.yml.j2') }}"}
      - {path: "{{ secrets_dir }}/blackbox.yml", mode: "0644", content: "{{ lookup('template', 'blackbox.yml.j2') if florin_blackbox is defined else '' }}"}
      - {path: "{{ secrets_dir }}/florin-alerts.yml", mode: "0644", content: "{{ lookup('file', 'florin-alerts.yml') }}"}
  register: workstation_files

- name: Write each site's failover command
  florin.cluster.files:
    files:
      - {path: "{{ secrets_dir }}/failover-to-{{ item }}", mode: "0755", content: "{{ lookup('template', 'failover.j2') }}"}
  register: failover_files
  loop: "{{ sites if sites | length > 1 else [] }}"
  vars:
    sites: "{{ plan.nodes.values() | map(attribute='site') | unique | list }}"
