---
- name: Disable the old nodes and archivers
  ansible.builtin.systemd: {name: "{{ item }}", enabled: false, state: stopped}
  loop: [florind, florin-archive]
  when: is_old and 'florin' in found.facts.packages

- name: Record the restore on each host
  florin.cluster.restore: {step: record}
  register: recorded
  when: is_old and 'florin' in group_names and 'florin' in found.facts.packages

- name: Set the old data aside
  florin.cluster.restore: {step: clear}
  when: recorded is not skipped

- name: Start the voters
  ansible.builtin.include_tasks: install.yml
  when: has_node

- name: Wait until each voter is ready
  ansible.builtin.shell: until curl -fs --noproxy '*' -m 5 127.0.0.1:8081/readyz; do [ $((tries += 1)) -lt 300 ] && sleep 1 || exit; done
  when: has_node
  changed_when: false

- name: Admit the shards
  ansible.builtin.shell: |
    set -e
    export FLORIN_ENDPOINTS={{ plan.shards.home.urls | join(',') }}
    {% for id, shard in plan.shards.items() if plan.shards | length > 1 %}
    {{ florinctl }} shard endpoints {{ id }} {{ shard.urls | join(' ') }} --timeout 60s
    {% endfor %}
    {{ florinctl }} {{ 'shard repair' if plan.shards | length > 1 else 'whoami' }} --timeout 60s
    {{ florinctl ~ ' secret-box reencrypt --timeout 60s' if retired_keys else '' }}
  register: admitted
  until: admitted.rc == 0
  retries: 5
  delay: 3
  run_once: true
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}
  changed_when: true

# The restored ledger may have disabled the key in the secrets, or be older than the archiver's key.
- name: Make a fresh key for the archiver
  ansible.builtin.command: "{{ new_archiver_key }}"
  run_once: true
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}
  changed_when: true

- name: Let install start the archiver
  ansible.builtin.systemd: {name: florin-archive, enabled: true}
  when: "'florin_archiver' in group_names and found.facts.archiver.configured | default(false)"

- name: Say what is left to do
  ansible.builtin.debug:
    msg: "{{ admitted.stdout_lines + ['The cluster is closed. After this playbook, follow docs/operating/reopening.md.'] }}"
  run_once: true
