---
# florinctl chooses the order and the moment, and calls Ansible for each node. The public ports
# come last among the endpoints: they matter only for a node that has no HAProxy yet.
- name: Restart one node at a time
  ansible.builtin.shell: |
    set -e
    {% for id in (due or '').split() %}
    {{ florinctl }} cluster rolling-restart --timeout 60s {{ '--wait ' ~ florin_wait if florin_wait else '' }} \
      --endpoints {{ (plan.shards[id].urls + plan.shards[id].public_urls) | join(',') }} \
      {{ '--shard ' ~ id if planned.listed | length > 1 else '' }} \
      --restart-command {{ ['a={address};', find_listener, on_host, restart, '&&', on_host, await_public_port] | join(' ') | quote }}
    {% endfor %}
  args:
    chdir: "{{ operator_dir }}"
  vars:
    ansible_become: false
    # On the host itself, Debian resolves the host's name to 127.0.1.1.
    find_listener: >-
      at=${a%:*}; case $at in
      {% for host in ansible_play_hosts_all if hostvars[host].described.listen not in (host, '0.0.0.0') %}
      {{ host }}) at={{ hostvars[host].described.listen | quote }};;
      {% endfor %} esac;
    # The operator's own sample may admit only providers, by address or by certificate.
    await_public_port: >-
      {% if florin_haproxy_sample is defined %}
      -m wait_for -a "host=$at port=8443 timeout=60"
      {% else %}
      -m raw -a "curl -fsSk --noproxy '*' -m 5 --retry 60 --retry-delay 1 --retry-all-errors https://$at:8443/healthz"
      {% endif %}
    on_host: '{{ nested_ansible }} "${a%:*}"'
    due: >-
      {% for id, shard in plan.shards.items() if not shard.founding and
         (reason == 'reboot' or shard.hosts | map('extract', hostvars, ['ansible_facts', 'florin', reason]) is any) %}
      {{ id }} {% endfor %}
  when: florin_action in ('install', 'upgrade') and (due or '').split() | length > 0
  run_once: true
  delegate_to: localhost
  become: false
  changed_when: true
