- name: Start the servers of datacenters without a leader
  hosts: start_servers
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.import_tasks: tasks/change.yml
    - ansible.builtin.import_tasks: tasks/healthy.yml
      vars: { what: this server can vote, expected: "{{ voters is contains(raft) }}" }

- name: Change the other servers one at a time, the leader last
  hosts: change_server
  serial: 1
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Let another server lead (Consul 1.15 and later)
      ansible.builtin.uri: { url: "{{ url }}/v1/operator/raft/transfer-leader", method: POST }
      module_defaults: { ansible.builtin.uri: "{{ api }}" }
      when: leads and 'needs a restart' in installed.stdout
      failed_when: false
      no_log: true
    - ansible.builtin.import_tasks: tasks/healthy.yml
      vars: { what: all servers are healthy, expected: "{{ health.json.Healthy }}" }
      when: inventory_hostname in running
    - ansible.builtin.import_tasks: tasks/change.yml
    - ansible.builtin.import_tasks: tasks/healthy.yml
      vars: { what: this server can vote, expected: "{{ voters is contains(raft) }}" }
