---
# A restore first reads these files after it has set the old data aside, and a drill never would.
- name: Check the files that the inventory names
  ansible.builtin.assert:
    quiet: true
    that: "[base_dir, item | expanduser] | path_join is file"
    fail_msg: A restore needs {{ item }}. Put that file back, or correct florin_api_pem or florin_haproxy_sample.
  loop: "{{ (pems + samples) | select | unique | list }}"
  vars:
    pems: "{{ groups.florin | map('extract', hostvars) | map(attribute='florin_api_pem', default='') | list }}"
    samples: "{{ groups.florin | map('extract', hostvars) | map(attribute='florin_haproxy_sample', default='') | list }}"
  run_once: true
