---
# florinctl exits with 1 if the ledger has disabled the key, or has its id with another secret. The
# secrets are then older than a rotation: a new archiver gets a fresh key, and any other keeps its own.
- name: Create the archiver's keys
  ansible.builtin.shell: |
    set -e
    umask 077
    register() {
      {{ florinctl }} key add archiver operator --credential-file archive.key --if-missing "$@" \
        --endpoints {{ plan.shards.home.urls | join(',') }} >/dev/null
    }
    {% if not found.facts.archiver.configured %}
    if [ ! -e archive.pub ]; then
      [ -s archive-identity.txt ] || age-keygen >archive-identity.txt
      age-keygen -y archive-identity.txt >new
      mv new archive.pub
    fi
    [ -s archive.key ] || {{ new_archiver_key }} 1
    register && exit || [ $? = 1 ]
    {{ new_archiver_key }}
    register && exit || [ $? = 1 ]
    set -- --same-owner --expires never # every earlier key of the archiver has ended, or will
    {% endif %}
    register
  args:
    chdir: "{{ secrets_dir }}"
  register: archiver_key
  when: gives_archiver_key | bool
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}
  changed_when: archiver_key.rc == 0
  failed_when: archiver_key.rc not in ([0, 1] if found.facts.archiver.configured else [0])

- name: Say why the archiver keeps its key
  ansible.builtin.debug:
    msg: >-
      The archiver keeps its key, because the cluster refuses archive.key: {{ archiver_key.stderr }}.
      Copy /etc/florin/archive.key from {{ inventory_hostname }} into the secrets. If that is the same key,
      rotate it; see docs/operating/secret-box.md.
  when: archiver_key.rc | default(0) != 0

# The unit does not start without archive.env.
- name: Enable the archiver
  ansible.builtin.systemd:
    name: florin-archive
    enabled: true
  when: not found.facts.archiver.configured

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
        content: "{{ lookup('file', secrets_dir ~ '/archive.key') if gives_archiver_key | bool and archiver_key.rc | default(0) == 0 else '' }}"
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
