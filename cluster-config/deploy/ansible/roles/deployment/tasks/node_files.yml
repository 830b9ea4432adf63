---
- name: Check the settings with the files of the secrets
  florin.cluster.settings: {settings: "{{ florin_settings }}", files: "{{ trial_files }}"}
  when: planned.files | length > 0

- name: Copy the files that the settings name
  florin.cluster.files:
    files: "{{ site_files | dict2items(key_name='path', value_name='content') | map('combine', {'owner': 'florin'}) | list }}"
  register: named_files
  when: planned.files | length > 0

- name: Render the files of the node and HAProxy
  florin.cluster.files:
    files:
      - path: /etc/florin/florin.conf
        content: "{{ lookup('template', 'florin.conf.j2') }}"
        owner: florin
        mode: "0644"
        validate: runuser -u florin -- florind --config %s --check
      - path: /etc/systemd/system/haproxy.service.d/florin.conf
        content: "{{ lookup('file', 'haproxy.conf') }}"
        mode: "0644"
      - path: /etc/haproxy/haproxy.cfg
        content: "{{ lookup('template', 'haproxy.cfg.j2') }}"
        mode: "0644"
        validate: haproxy -c -f %s
        backup: true
  register: configured
