---
- name: Install the packages, in the version that the playbook needs
  ansible.builtin.include_tasks: packages.yml
  when: restore.step == 'plan' and is_old and 'florin' in group_names and (packages is not subset(found.facts.packages) or found.facts.version != version)
  vars:
    packages: [florin, age, ca-certificates, curl, haproxy, openssl, rclone]
    version: "{{ lookup('pipe', 'dpkg-deb -f ' ~ [base_dir, florin_package | expanduser] | path_join | quote ~ ' Version') }}"

- name: Restore
  module_defaults:
    florin.cluster.restore:
      data_dir: "{{ found.facts.data_dir | default('') }}"
      record: "{{ restore.record }}"
  block:
    - name: Read the archive, to {{ florin_step }}
      florin.cluster.restore:
        step: "{{ restore.step }}"
        config: "{{ lookup('template', 'florin.conf.j2') }}"
        secrets: "{{ dict(planned.secrets | zip(query('file', *planned.secrets.values()))) }}"
      register: read
      when: has_node and (restore.step == 'stage' or (restore.step == 'plan' and inventory_hostname == plan.nodes | first))

    - name: Keep the point for the next plays
      ansible.builtin.set_fact:
        restore_point: "{{ hostvars[plan.nodes | first].read.result }}"
      when: restore.step == 'plan'

    - name: Replace the old nodes
      ansible.builtin.include_tasks: restore_place.yml
      when: restore.step == 'place'

    - name: Record that the restore is finished
      florin.cluster.restore: {step: finish}
      when: restore.step in ('place', 'finish') and (recorded is defined and recorded is changed or found.facts.restore.point is defined)
