---
- name: Read the host's state
  florin.cluster.host_facts:
  register: found

- name: Describe the site's hosts, from the inventory alone
  ansible.builtin.set_fact:
    site_hosts: "{{ site_hosts | default([]) + [described_host] }}"
  loop: "{{ groups.florin }}"
  vars:
    described_host: >-
      {{ {'name': item, 'shard': hostvars[item].florin_shard | default('home') | string,
          'site': hostvars[item].florin_site | default('main') | string,
          'reports': hostvars[item].florin_reports | default(false) | bool} }}

- name: Check the host and the secrets, and ask the site how far it is
  florin.cluster.plan: &question
    directory: "{{ secrets_dir }}"
    cluster: "{{ florin_cluster }}"
    request:
      action: drill
      hosts: "{{ site_hosts }}"
      drill:
        host: {name: "{{ inventory_hostname }}", facts: "{{ found.facts }}"}
        max_age: "{{ florin_drill_max_age | string }}"
        request: "{{ restore_request | combine({'options': ''}) }}"
        asked: "{{ planned.asked | default({}) }}"
        point: "{{ drilled.result.point | default({}) }}"
  register: planned
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}

- name: Check the inventory
  ansible.builtin.import_tasks: inventory_files.yml

- name: Run the drill
  when: not ansible_check_mode
  block:
    - name: Install the packages, in the version that the playbook needs
      ansible.builtin.include_tasks: packages.yml
      when: packages is not subset(found.facts.packages) or found.facts.version != package_version
      vars:
        packages: [florin, age, ca-certificates, rclone]

    - name: Check the site's settings, and the files that they name
      florin.cluster.settings: {settings: "{{ item }}", files: "{{ trial_files }}"}
      loop: "{{ groups.florin | map('extract', hostvars) | map(attribute='florin_settings', default={}) | unique | list }}"

    - name: Restore, start and read a copy of each shard
      florin.cluster.drill:
        step: run
        request: "{{ planned.request }}"
        clusters: "{{ planned.clusters }}"
        secrets: "{{ secret_contents }}"
        rclone_settings: "{{ rclone_settings }}"
        keep: "{{ florin_drill_keep | bool }}"
      register: drilled

    - name: Show each shard's point, and the time of each step
      ansible.builtin.debug:
        msg: "{{ lookup('template', 'drill.j2').splitlines() }}"

    - name: Check that the archive is current
      florin.cluster.plan: *question
      register: judged
      ignore_errors: true
      delegate_to: localhost
      become: false
      vars: {ansible_become: false}

    # After any other failure, the drill's job has removed the directory itself.
    - name: Remove the kept copies of a drill that has failed
      florin.cluster.drill: {step: remove}
      when: judged is failed and florin_drill_keep | bool

    - name: Give the result
      ansible.builtin.assert:
        that: judged is not failed
        success_msg: The drill has passed. The remote and these secrets can restore the site.
        fail_msg: "{{ judged.msg | default('') }}"
