---
# Each step decides from what it finds, so the playbook can be killed anywhere and repeated.
- name: Install the missing packages
  ansible.builtin.include_tasks: packages.yml
  when: packages | length > 0
  vars:
    wanted: "{{ ['florin', 'age', 'ca-certificates'] + (['curl', 'haproxy', 'openssl'] if has_node else []) + (['rclone'] if is_archiver else []) }}"
    packages: "{{ wanted | reject('in', found.facts.packages) | list }}"

- name: Prepare the workstation
  ansible.builtin.import_tasks: workstation.yml
  run_once: true
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}

- name: Give new nodes and proxies their secrets and certificates
  ansible.builtin.include_tasks: "{{ item }}"
  loop: [new_node.yml, certificates.yml]
  when: has_node and (node.format or (item == 'certificates.yml' and not found.facts.proxied))

- name: Configure the node and HAProxy
  ansible.builtin.import_tasks: node_files.yml
  when: has_node

- name: Format the new nodes
  ansible.builtin.shell: |
    set -e
    install -d -o florin -g florin -m 700 /var/lib/florin
    runuser -u florin -- florind --config /etc/florin/florin.conf --format {{ '' if node.founder else '--join' }}
  when: has_node and node.format and florin_action != 'restore'
  changed_when: true

- name: Put the restored data in place
  florin.cluster.restore: {step: place}
  when: has_node and node.format and florin_action == 'restore'

# This follows the last format: once a founder has run, no other founder can be formatted.
- name: Start the new nodes
  ansible.builtin.systemd:
    name: florind
    enabled: true
    state: started
  when: has_node and node.start

- name: Find the services whose files have changed
  florin.cluster.host_facts:
  when: configured is changed or (has_node and not found.facts.proxied)

# A node that awaits its restart may still hold port 8443. Its proxy then follows that restart.
- name: Load HAProxy's files
  ansible.builtin.systemd:
    name: haproxy
    state: reloaded
    daemon_reload: true
  when: has_node and not ansible_facts.florin.stale and (ansible_facts.florin.proxy.stale or not ansible_facts.florin.proxy.active)

- name: Restart the shards whose configuration has changed
  ansible.builtin.import_tasks: rolling.yml
  vars:
    reason: stale
    restart: -m raw -a 'systemctl daemon-reload && systemctl restart florind && systemctl reload-or-restart haproxy'

- name: Change the cluster
  run_once: true
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}
  block:
    - name: Wait until the home shard accepts the operator's key
      ansible.builtin.command: "{{ florinctl }} whoami --endpoints {{ plan.shards.home.urls | join(',') }}"
      register: accepted
      until: accepted.rc == 0
      retries: 60
      delay: 1
      changed_when: false
      when: plan.shards.home.founding

    - name: Add the new shards
      ansible.builtin.command: >-
        {{ florinctl }} shard add {{ item.key }} {{ item.value.urls[: item.value.founders | length] | join(' ') }}
        --if-missing --timeout 60s --endpoints {{ plan.shards.home.urls | join(',') }}
      loop: "{{ plan.shards | dict2items | selectattr('value.founding') | rejectattr('key', '==', 'home') | list }}"
      loop_control: {label: "{{ item.key }}"}
      register: added
      until: added.rc == 0
      retries: 10
      delay: 3
      changed_when: true

    - name: Record that the shards are founded
      ansible.builtin.file:
        path: "{{ item }}/founding"
        state: absent
      loop: "{{ plan.shards.values() | map(attribute='directory') | list }}"
      when: (item ~ '/founding') is exists

    # A loop would go on after a failure, and the cluster takes new ids only in rising order.
    - name: Change the members
      ansible.builtin.shell: |
        set -e
        {% for id, shard in plan.shards.items() %}{% for command in shard.commands %}
        {{ florinctl }} {{ command }} --timeout 60s --endpoints {{ shard.urls | join(',') }} \
          {{ '--shard ' ~ id if plan.shards | length > 1 else '' }} {{ '' if ' add ' in command or not florin_wait else '--wait ' ~ florin_wait }}
        {% endfor %}{% endfor %}
      when: plan.shards.values() | map(attribute='commands') | flatten | length > 0
      changed_when: true

# The cluster now knows the first key. The file keeps its time, because the node needs no restart.
- name: Remove the files of the first start
  ansible.builtin.shell: |
    set -e
    cd /etc/florin
    cp -p florin.conf new
    sed -i /^operator_key_file/d new
    touch -r florin.conf new
    mv new florin.conf
    rm -f operator.key newcomer.json
  when: has_node and node.start
  changed_when: true

- name: Let Prometheus read the metrics
  ansible.builtin.import_tasks: prometheus_key.yml
  run_once: true
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}

- name: Set up the archiver
  ansible.builtin.include_tasks: archiver.yml
  when: is_archiver

- name: Ask for a new copy of the secrets
  ansible.builtin.debug:
    msg: >-
      The secrets now have the CA and the cluster secret of the shard {{ item }}.
      Copy {{ secrets_dir }} to its safe place again, because a restore needs them.
  loop: "{{ plan.shards | dict2items | selectattr('value.founding') | map(attribute='key') | list }}"
  run_once: true
