# Writes cluster/<datacenter>/config. Each entry contains its own hash, which shows whether the cluster has it.
- name: Write configuration entries
  hosts: consul
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.import_tasks: tasks/leaders.yml

    - run_once: true
      when: contacts != {} # in check mode there may be no cluster yet
      vars:
        agent: "{{ contacts[path.split('/')[1]] | default(contacts.values() | first) }}"
        entry: "{{ lookup('file', bundle ~ '/' ~ path) | from_json }}"
      block:
        - name: Read configuration entries
          ansible.builtin.uri:
            url: "{{ url }}/v1/config/{{ entry.Kind }}/{{ entry.Name | default(entry.Kind) }}"
            return_content: true
            status_code: [200, 404]
          module_defaults: &config_api { ansible.builtin.uri: "{{ api }}" }
          delegate_to: "{{ agent }}"
          loop: "{{ lookup('pipe', 'cd ' ~ bundle | quote ~ ' && ls cluster/*/config/*.json').splitlines() }}"
          loop_control: { loop_var: path }
          register: entries
          changed_when: (entry.Meta | default({})).consulgen | default('none') not in entries.content
          check_mode: false
          no_log: true

        - name: Show entries that are missing or differ
          ansible.builtin.debug: { msg: "{{ entries.results | selectattr('changed') | map(attribute='path') }}" }

        - name: Write configuration entries
          ansible.builtin.uri: { url: "{{ url }}/v1/config", method: PUT, body: "{{ entry }}", body_format: json }
          module_defaults: *config_api
          delegate_to: "{{ agent }}"
          loop: "{{ entries.results | selectattr('changed') | map(attribute='path') }}"
          loop_control: { loop_var: path }
          no_log: true
