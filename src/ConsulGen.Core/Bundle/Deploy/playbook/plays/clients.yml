- name: Change clients in batches that never stop all hosts of a service
  hosts: change_client
  serial: "{{ (groups | default({})).change_client | default([]) | map('extract', hostvars | default({}))
    | groupby('batch') | map('last') | map('length') | list or 1 }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.import_tasks: tasks/leaders.yml

    - name: Look for failing health checks
      ansible.builtin.uri: &checks { url: "{{ url }}/v1/health/node/{{ node | default(inventory_hostname) }}" }
      module_defaults: &server_api { ansible.builtin.uri: "{{ api }}" }
      vars: { agent: "{{ contacts[datacenter] }}" }
      delegate_to: "{{ contacts[datacenter] | default(inventory_hostname) }}"
      throttle: 8
      when: datacenter in contacts
      register: before
      no_log: true

    - ansible.builtin.import_tasks: tasks/change.yml

    - name: Wait until its health checks pass
      ansible.builtin.uri: *checks
      module_defaults: *server_api
      vars: &counts
        agent: "{{ contacts[datacenter] }}"
        failing: "{{ after.json | default([]) | selectattr('Status', 'eq', 'critical') | map(attribute='Name') }}"
        failed: "{{ before.json | default([]) | selectattr('Status', 'eq', 'critical') | map(attribute='Name') }}"
        passes: "{{ after.json | default([]) != [] and (before.json == [] or failing | length <= failed | length) }}"
      delegate_to: "{{ contacts[datacenter] | default(inventory_hostname) }}"
      throttle: 8
      when: datacenter in contacts
      register: after
      until: passes | bool
      retries: "{{ patience // 2 }}"
      delay: 2
      failed_when: false
      no_log: true

    - name: Stop unless its health checks pass
      ansible.builtin.fail: { msg: "After {{ patience }} s these health checks fail: {{ failing }}" }
      vars: *counts
      when: datacenter in contacts and not passes | bool
