---
# A restored ledger may be older than the key, so every run registers it.
- name: Create Prometheus's key
  ansible.builtin.command: >-
    {{ florinctl }} key add prometheus platform --service --scopes none --if-missing
    --output {{ (secrets_dir ~ '/prometheus.key') | quote }} --endpoints {{ plan.shards.home.urls | join(',') }}
  register: prometheus_key
  changed_when: prometheus_key.rc == 0 and prometheus_key.stdout != 'already there'
  failed_when: prometheus_key.rc != 0 and florin_action == 'upgrade'

- name: Say why Prometheus may get no metrics
  ansible.builtin.debug:
    msg: >-
      The cluster has not confirmed prometheus.key: {{ prometheus_key.stderr }}. If that key is disabled, delete
      the file from the secrets. Run the playbook install, and copy the file to Prometheus.
  when: prometheus_key.rc != 0
