# Registers the services of machines without an agent. The metadata of each has a hash, which shows whether the agent
# has it.
- name: Register the services of machines without an agent
  hosts: consul_external_services
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - module_defaults: { ansible.builtin.uri: "{{ api }}" }
      vars:
        directory: "{{ bundle }}/cluster/{{ datacenter }}/services/{{ files | basename }}"
        service_files: "{{ query('ansible.builtin.fileglob', directory ~ '/*.json') }}"
        wanted: "{{ query('ansible.builtin.file', *service_files) | map('from_json') }}"
        marks: "{{ wanted | map(attribute='Meta.consulgen') }}"
        found: "{{ (services.json | default({})).values() | selectattr('Meta.consulgen', 'defined') }}"
        missing: "{{ wanted | rejectattr('Meta.consulgen', 'in', found | map(attribute='Meta.consulgen')) }}"
        former: "{{ found | selectattr('Meta.consulgen', 'match', consul_name ~ '( |$)') | map(attribute='ID')
          | difference(wanted | map(attribute='ID')) }}"
      block:
        - name: Read the services of this agent
          ansible.builtin.uri: { url: "{{ url }}/v1/agent/services" }
          register: services
          failed_when: services.status != 200 and not ansible_check_mode
          check_mode: false
          no_log: true

        - name: Show services that are missing, differ or have to go
          ansible.builtin.debug: { msg: "{{ missing | map(attribute='ID') + former }}" }
          changed_when: missing + former != []

        - name: Register services
          ansible.builtin.uri:
            url: "{{ url }}/v1/agent/service/register?replace-existing-checks=true"
            method: PUT
            body: "{{ item }}"
            body_format: json
          loop: "{{ missing }}"
          no_log: true

        - name: Deregister services
          ansible.builtin.uri: { url: "{{ url }}/v1/agent/service/deregister/{{ item }}", method: PUT }
          loop: "{{ former }}"
          no_log: true
