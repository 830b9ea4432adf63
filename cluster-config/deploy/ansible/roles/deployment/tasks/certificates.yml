---
- name: Issue the certificates
  ansible.builtin.shell: |
    set -e
    florinctl pki issue {{ (shard_dir ~ '/pki') | quote }} {{ node.id }} {{ inventory_hostname }} --force
    florinctl pki issue {{ (secrets_dir ~ '/pki') | quote }} {{ own_api | basename }} {{ inventory_hostname }} \
      {{ florin_public_name.split() | map('quote') | join(' ') }} --force
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}
  changed_when: true

# Renewing keeps HAProxy's ca.crt, which holds two CAs while the CA is being replaced.
# api.pem comes last, because host_facts takes it as the sign that the other files are there.
- name: Copy the certificates
  florin.cluster.files:
    files:
      - path: /etc/florin/node-{{ node.id }}.crt
        owner: florin
        content: "{{ lookup('file', own ~ '.crt') }}"
        validate: openssl verify -CAfile /etc/florin/ca.crt %s
      - {path: "/etc/florin/node-{{ node.id }}.key", owner: florin, content: "{{ lookup('file', own ~ '.key') }}"}
      - path: /etc/haproxy/florin/ca.crt
        content: "{{ '' if florin_action == 'renew' else lookup('file', shard_dir ~ '/pki/ca.crt') }}"
      - path: /etc/haproxy/florin/node-{{ node.id }}.pem
        content: "{{ query('file', own ~ '.key', own ~ '.crt') | join('\n') }}"
      - path: /etc/haproxy/florin/api.pem
        content: "{{ query('file', *api_files) | join('\n') }}"
        validate: >-
          sh -c '{{ is_usable_pem }} ||
          { echo "It needs a current certificate and its key." >&2; exit 1; }' %s
  vars:
    own: "{{ shard_dir }}/pki/node-{{ node.id }}"
