---
# On the workstation. A relative path starts at the inventory's directory.
base_dir: "{{ hostvars[groups.florin[0]].inventory_dir }}"
secrets_dir: "{{ [base_dir, florin_dir | expanduser] | path_join }}"
shard_dir: "{{ secrets_dir if florin_shard == 'home' else secrets_dir ~ '/shards/' ~ florin_shard }}"
# The lock keeps two rolling restarts apart.
florinctl: >-
  flock {{ secrets_dir | quote }} florinctl --ca {{ (secrets_dir ~ '/ca.crt') | quote }} --key-file {{ (secrets_dir ~ '/operator.key') | quote }}

plan: "{{ planned.plan }}"
node: "{{ plan.nodes[inventory_hostname] }}"
has_node: "{{ inventory_hostname in plan.nodes }}"
is_archiver: "{{ inventory_hostname == plan.archiver }}"
own_api: "{{ secrets_dir }}/pki/api-{{ florin_shard }}-{{ node.id }}"
api_files: >-
  {{ [[base_dir, florin_api_pem | expanduser] | path_join] if florin_api_pem is defined
     else [own_api ~ '.key', own_api ~ '.crt'] }}
public_name: "{{ florin_public_name.split() | first | default('') | replace('*', 'florin') }}"
