- name: Apply ACL policies and tokens
  hosts: consul
  gather_facts: false
  any_errors_fatal: true
  tags: acl
  tasks:
    - ansible.builtin.import_tasks: tasks/leaders.yml
    - ansible.builtin.include_tasks: tasks/acl.yml
      loop: "{{ groups.consul_servers | default([]) | map('extract', hostvars, 'acl') | select('defined') | unique }}"
      loop_control: { loop_var: primary }
      run_once: true
      # In check mode there may be no cluster yet.
      when: contacts != {} and (bundle ~ '/acl/' ~ primary ~ '/tokens.yml') is exists
