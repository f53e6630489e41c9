- name: Change load balancers one at a time
  hosts: change_load_balancer
  serial: 1
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.import_tasks: tasks/change.yml
