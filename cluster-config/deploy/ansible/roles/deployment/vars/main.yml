---
# On the workstation. A relative path starts at the inventory's directory.
base_dir: "{{ hostvars[groups.florin[0]].inventory_dir }}"
secrets_dir: "{{ [base_dir, florin_dir | expanduser] | path_join }}"
shard_dir: "{{ secrets_dir if florin_shard == 'home' else secrets_dir ~ '/shards/' ~ florin_shard }}"
# The lock keeps two rolling restarts apart.
florinctl: >-
  flock {{ secrets_dir | quote }} florinctl --ca {{ (secrets_dir ~ '/ca.crt') | quote }} --key-file {{ (secrets_dir ~ '/operator.key') | quote }}
operator_dir: "{{ lookup('env', 'PWD') or base_dir }}"  # where the operator's ansible.cfg may be
nested_ansible: >-
  ansible --become -i {{ ansible_inventory_sources | map('quote') | join(' -i ') }} {{ query('florin.cluster.file_options') | map('quote') | join(' ') }}
previews: "{{ ansible_check_mode and florin_action == 'install' }}"
to_restart: >-
  {% for shard in plan.shards.values() if not shard.founding %}{% for host in shard.hosts if florin_action == 'upgrade' or
     hostvars[host].found.facts.stale or '/etc/florin/florin.conf' in hostvars[host].configured.differences | default({}) %}
  {{ shard.hosts | join(' ') if loop.first else '' }} {% endfor %}{% endfor %}

plan: "{{ planned.plan }}"
node: "{{ plan.nodes[inventory_hostname] }}"
has_node: "{{ inventory_hostname in plan.nodes }}"
is_archiver: "{{ inventory_hostname == plan.archiver }}"
gives_archiver_key: >-
  {{ not found.facts.archiver.configured or planned.archiver_key not in ('', found.facts.archiver.key)
     or planned.rejects_archiver_key | default(false) }}
new_archiver_key: sh {{ (role_path ~ '/files/new-archiver-key.sh') | quote }} {{ secrets_dir | quote }}
site_files: "{{ dict(planned.files | zip(query('file', *planned.files.values()))) }}"
# A setting may also name the CA, which new_node.yml copies.
trial_files: "{{ site_files | combine({'/etc/florin/ca.crt': lookup('file', secrets_dir ~ '/pki/ca.crt')}) }}"
own_api: "{{ secrets_dir }}/pki/api-{{ florin_shard }}-{{ node.id }}"
api_files: >-
  {{ [[base_dir, florin_api_pem | expanduser] | path_join] if florin_api_pem is defined
     else [own_api ~ '.key', own_api ~ '.crt'] }}
# A shell condition: the file $0 has a certificate that has not expired, and that certificate's key.
is_usable_pem: >-
  openssl x509 -in "$0" -checkend 0 >&2 &&
  test "$(openssl x509 -in "$0" -pubkey -noout)" = "$(openssl pkey -in "$0" -passin pass: -pubout)"
public_name: "{{ florin_public_name.split() | first | default('') | replace('*', 'florin') }}"

restore: "{{ plan.restore }}"
is_old: "{{ inventory_hostname in restore.old }}"
retired_keys: "{{ planned.secrets | select('match', 'retired-') | list }}"
restore_request:
  remote: "{{ hostvars[groups.florin_archiver[0]].florin_archive_remote | default('') }}"
  site: "{{ florin_restore_site | default('') | string }}"
  time: "{{ florin_restore_time | default('') | string }}"
  history: "{{ florin_restore_history | default('') }}"
  options: "{{ florin_restore_options | default('') }}"
secret_contents: "{{ dict(planned.secrets | zip(query('file', *planned.secrets.values()))) }}"
package_version: "{{ lookup('pipe', 'dpkg-deb -f ' ~ [base_dir, florin_package | expanduser] | path_join | quote ~ ' Version') }}"
# rclone has no place for these in rclone.conf, so the hosts get the workstation's.
rclone_settings:
  RCLONE_BWLIMIT: "{{ lookup('env', 'RCLONE_BWLIMIT') }}"
  RCLONE_CHECKERS: "{{ lookup('env', 'RCLONE_CHECKERS') }}"
  RCLONE_TRANSFERS: "{{ lookup('env', 'RCLONE_TRANSFERS') }}"
