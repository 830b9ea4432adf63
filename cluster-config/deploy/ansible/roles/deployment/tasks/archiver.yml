---
- name: Prepare a new archiver
  when: not found.facts.archiver.configured
  block:
    - name: Create the archiver's keys
      ansible.builtin.shell: |
        set -e
        umask 077
        if [ ! -e archive.pub ]; then
          [ -s archive-identity.txt ] || age-keygen >archive-identity.txt
          age-keygen -y archive-identity.txt >new
          mv new archive.pub
        fi
        if [ ! -e archive.key ]; then
          echo "archiver-1.$(openssl rand -hex 32)" >new
          mv new archive.key
        fi
        {{ florinctl }} key add archiver operator --credential-file archive.key --if-missing \
          --endpoints {{ plan.shards.home.urls | join(',') }} >/dev/null
      args:
        chdir: "{{ secrets_dir }}"
      delegate_to: localhost
      become: false
      vars: {ansible_become: false}
      changed_when: true

    # The unit does not start without archive.env.
    - name: Enable the archiver
      ansible.builtin.systemd:
        name: florin-archive
        enabled: true

- name: Read the archiver's settings
  ansible.builtin.slurp:
    src: /etc/florin/archive.env
  register: archive_env
  when: found.facts.archiver.configured
  no_log: true

- name: Configure the archiver
  florin.cluster.files:
    files:
      - {path: /etc/florin/archive-ca.crt, owner: florin, content: "{{ lookup('template', 'ca.crt.j2') }}"}
      - path: /etc/florin/rclone.conf
        owner: florin
        content: "{{ lookup('file', secrets_dir ~ '/rclone.conf') if florin_archive_remote is defined else '' }}"
      - path: /etc/florin/archive.key
        owner: florin
        content: "{{ '' if found.facts.archiver.configured else lookup('file', secrets_dir ~ '/archive.key') }}"
      - {path: /etc/florin/archive.pub, owner: florin, content: "{{ lookup('file', secrets_dir ~ '/archive.pub') }}"}
      - {path: /etc/florin/archive.env, owner: florin, content: "{{ lookup('template', 'archive.env.j2') }}"}
  register: archiver_files

- name: Start the archiver with its settings
  ansible.builtin.systemd:
    name: florin-archive
    state: restarted
  register: archiver_started
  vars:
    outdated: "{{ archiver_files.changed or found.facts.archiver.stale }}"
  when: outdated or not found.facts.archiver.active
