---
# A restore first reads these files after it has set the old data aside, and a drill never would.
- name: Check the workstation's files
  run_once: true
  delegate_to: localhost
  become: false
  check_mode: false
  vars:
    ansible_become: false
    pems: "{{ groups.florin | map('extract', hostvars) | map(attribute='florin_api_pem', default='') | select | unique | list }}"
    samples: "{{ groups.florin | map('extract', hostvars) | map(attribute='florin_haproxy_sample', default='') | select | unique | list }}"
  block:
    - name: Check the files that the inventory names
      ansible.builtin.assert:
        quiet: true
        that: "[base_dir, item | expanduser] | path_join is file"
        fail_msg: A restore needs {{ item }}. Put that file back, or correct florin_api_pem or florin_haproxy_sample.
      loop: "{{ pems + samples }}"

    - name: Check the public certificate
      ansible.builtin.command:
        argv:
          - sh
          - -c
          - >-
            {{ is_usable_pem }} || { echo "A restore needs a current certificate and its key in $0. Renew the certificate,
            or remove florin_api_pem for now: the site then gets certificates of its own CA, which clients must trust." >&2; exit 1; }
          - "{{ [base_dir, item | expanduser] | path_join }}"
      loop: "{{ pems }}"
      changed_when: false

    - name: Check each shard's certificate authority
      ansible.builtin.shell: |
        for pki in pki shards/*/pki; do
          [ ! -e "$pki/ca.crt" ] || openssl x509 -in "$pki/ca.crt" -checkend 0 >&2 || {
            echo "The CA in $PWD/$pki has expired. Copy the current secrets, or see docs/operating/tls.md." >&2
            exit 1
          }
        done
      args:
        chdir: "{{ secrets_dir }}"
      changed_when: false
