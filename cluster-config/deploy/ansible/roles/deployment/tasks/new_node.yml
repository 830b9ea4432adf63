---
- name: Keep systemd from starting the new node early
  ansible.builtin.systemd:
    name: florind
    enabled: false
    state: stopped
  when: found.facts.cluster_id != ''

# newcomer.json notes that the node is no member yet.
- name: Copy the secrets
  florin.cluster.files:
    files:
      - {path: /etc/florin/secret, owner: florin, content: "{{ lookup('file', shard_dir ~ '/secret') }}"}
      - {path: /etc/florin/box.key, owner: florin, content: "{{ lookup('file', secrets_dir ~ '/box.key') }}"}
      - {path: /etc/florin/ca.crt, owner: florin, content: "{{ lookup('file', shard_dir ~ '/pki/ca.crt') }}"}
      - path: /etc/florin/operator.key
        owner: florin
        content: "{{ lookup('file', secrets_dir ~ '/operator.key') if node.founder and florin_shard == 'home' and plan.shards.home.founding else '' }}"
      - {path: /etc/florin/newcomer.json, content: "{{ {'replaces': node.replaces, 'votes': node.votes} | to_json }}"}

- name: Copy the retired secret box keys
  florin.cluster.files:
    files: [{path: "/etc/florin/{{ item }}", owner: florin, content: "{{ lookup('file', planned.secrets[item]) }}"}]
  loop: "{{ retired_keys }}"
