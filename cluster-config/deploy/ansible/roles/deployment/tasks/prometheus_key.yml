---
# A restored ledger may be older than the key, so every run registers it.
- name: Create Prometheus's key
  ansible.builtin.shell: |
    set -e
    umask 077
    if [ ! -e prometheus.key ]; then
      id=$(openssl rand -hex 6)
      secret=$(openssl rand -hex 32)
      echo "prometheus-$id.$secret" >prometheus.key.new
      mv prometheus.key.new prometheus.key
      echo created
    fi
    {{ florinctl }} key add prometheus platform --service --scopes none --credential-file prometheus.key --if-missing \
      --endpoints {{ plan.shards.home.urls | join(',') }} >/dev/null
  args:
    chdir: "{{ secrets_dir }}"
  register: prometheus_key
  changed_when: prometheus_key.stdout == 'created'
  failed_when: prometheus_key.rc != 0 and florin_action == 'upgrade'

- name: Say why Prometheus may get no metrics
  ansible.builtin.debug:
    msg: >-
      The cluster has not confirmed prometheus.key: {{ prometheus_key.stderr }}. If that key is disabled, delete
      the file from the secrets. Run the playbook install, and copy the file to Prometheus.
  when: prometheus_key.rc != 0
