---
- name: Copy the Florin package
  ansible.builtin.copy:
    src: "{{ [base_dir, florin_package | expanduser] | path_join }}"
    dest: /var/cache/florin.deb
    mode: "0644"
  when: "'florin' in packages"

- name: Install the packages
  ansible.builtin.script: install-packages.sh {{ packages | join(' ') | replace('florin', '/var/cache/florin.deb') }}
