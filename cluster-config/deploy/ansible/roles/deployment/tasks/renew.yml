---
- name: Renew the certificates of each node and its proxy
  when: has_node
  block:
    - name: Refuse to replace another CA's certificate, unless florin_api_pem is set
      ansible.builtin.command: openssl verify -no_check_time -CAfile /dev/stdin /etc/haproxy/florin/api.pem
      args:
        stdin: "{{ lookup('file', secrets_dir ~ '/pki/ca.crt') }}"
      when: florin_api_pem is not defined
      changed_when: false

    - name: Install new certificates
      ansible.builtin.import_tasks: certificates.yml

    - name: Load the new certificates
      ansible.builtin.systemd:
        name: "{{ item }}"
        state: reloaded
      loop: "{{ (['florind'] if found.facts.active else []) + (['haproxy'] if found.facts.proxy.active else []) }}"

    - name: Check the certificate that each port serves
      ansible.builtin.shell: |
        set -o pipefail
        served=$(timeout 10 openssl s_client -connect {{ florin_listen }}:{{ item.port }} </dev/null | openssl x509)
        test "${served:-none}" = "$(openssl x509 -in {{ item.file }})"
      args:
        executable: /bin/bash
      loop:
        - {port: 7001, file: "/etc/florin/node-{{ node.id }}.crt", runs: "{{ found.facts.active }}"}
        - {port: 8444, file: "/etc/florin/node-{{ node.id }}.crt", runs: "{{ found.facts.proxy.active }}"}
        - {port: 8443, file: /etc/haproxy/florin/api.pem, runs: "{{ found.facts.proxy.active }}"}
      loop_control: {label: "{{ item.port }}"}
      when: item.runs | bool
      register: served
      until: served.rc == 0
      retries: 10
      delay: 1
      changed_when: false

- name: Fail if a host was left out
  ansible.builtin.assert:
    quiet: true
    that: silent | length == 0
    fail_msg: "{{ silent | join(', ') }} did not answer, and has its old certificates."
  vars:
    silent: "{{ groups.florin | map('extract', hostvars, 'described') | rejectattr('facts', 'defined') | map(attribute='name') | list }}"
  run_once: true
