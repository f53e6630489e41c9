# Applies acl/<primary>. Each description ends with a hash, which shows whether the cluster has the policy or token.
- delegate_to: "{{ agent }}"
  vars:
    acl: "{{ primary }}"
    agent: "{{ contacts[primary] | default(contacts.values() | first) }}"
    directory: "{{ bundle }}/acl/{{ primary }}"
    found: "{{ acls.results | map(attribute='json') }}"
    policies: "{{ (lookup('file', directory ~ '/tokens.yml') | from_yaml).policies | dict2items
      | rejectattr('value', 'in', found[0] | map(attribute='Description')) }}"
    token_files: "{{ query('ansible.builtin.fileglob', secrets ~ '/acl/' ~ primary ~ '/tokens/*.json') }}"
    tokens: "{{ query('ansible.builtin.file', *token_files) | map('from_json')
      | rejectattr('Description', 'in', found[1] | map(attribute='Description')) }}"
    ids: "{{ found[0] | items2dict('Name', 'ID') | combine(found[1] | items2dict('AccessorID', 'AccessorID'),
      found[1] | items2dict('Description', 'AccessorID')) }}"
  block:
    - name: Read the ACL policies and tokens of {{ primary }}
      ansible.builtin.uri: { url: "{{ url }}/v1/acl/{{ item }}" }
      module_defaults: { ansible.builtin.uri: "{{ api }}" }
      loop: [policies, tokens]
      register: acls
      until: acls.status == 200 # the first leader needs a moment to set up ACLs
      retries: "{{ patience // 2 }}"
      delay: 2
      check_mode: false
      no_log: true

    - name: Show policies and tokens that are missing or differ
      ansible.builtin.debug: { msg: "{{ policies | map(attribute='key') + tokens | map(attribute='Description') }}" }
      changed_when: policies + tokens != []

    - name: Write policies
      ansible.builtin.uri:
        url: "{{ url }}/v1/acl/policy{{ '/' ~ ids[item.key] if item.key in ids else '' }}"
        method: PUT
        body_format: json
        body:
          Name: "{{ item.key }}"
          Description: "{{ item.value }}"
          Rules: "{{ lookup('file', directory ~ '/policies/' ~ item.key ~ '.hcl') }}"
      module_defaults: { ansible.builtin.uri: "{{ api }}" }
      loop: "{{ policies }}"
      no_log: true

    # One curl writes hundreds of tokens in a second. A loop of tasks needs minutes.
    - name: Write tokens
      ansible.builtin.command:
        argv: [curl, --config, "-"]
        stdin: |
          {% for token in tokens %}
          {% set name = token.Description | split | first %}
          {# Earlier bundles let Consul pick the accessor. dc1.web1.agent was "consulgen dc1/web1 agent". #}
          {% set former = 'consulgen ' ~ name | regex_replace('^([^.]+)[.](.+)[.]([^.]+)$', '\\1/\\2 \\3') %}
          {% set id = ids[token.AccessorID] | default(ids[former]) | default('') %}
          silent
          show-error
          request = PUT
          header = "X-Consul-Token: {{ lookup('file', secrets ~ '/acl/' ~ primary ~ '/management.token') }}"
          {% for option, value in options.items() if value %}
          {{ option }} = {{ value | to_json }}
          {% endfor %}
          url = "{{ url }}/v1/acl/token{{ '/' ~ id if id else '' }}"
          data = {{ token | combine({'AccessorID': id or token.AccessorID}) | to_json | to_json }}
          {{ '' if loop.last else 'next' }}
          {% endfor %}
      vars:
        options:
          unix-socket: "{{ socket }}"
          cacert: "{{ asked.ca | default('') }}"
          cert: "{{ asked.cert | default('') }}"
          key: "{{ asked.key | default('') }}"
      register: written
      when: tokens != []
      failed_when: false
      no_log: true

    - name: Stop if Consul rejects a token
      ansible.builtin.fail: { msg: "{{ errors }}" }
      vars:
        answers: "{{ written.stdout_lines | default([]) }}"
        errors: "{{ answers | reject('match', '{') + written.stderr_lines | default([]) }}"
      when: errors != []

    # A later leader would create the management token again, even if somebody has revoked it.
    - name: Remove the management token from the servers' configuration
      ansible.builtin.file: { path: "{{ hostvars[item].settings.config_dir }}/{{ file }}", state: absent }
      delegate_to: "{{ item }}"
      loop: &initial "{{ groups.consul_servers | default([]) }}"
      when: &sent source is exists
      vars: &file
        file: initial-management.json
        directory: "{{ secrets }}/hosts/{{ hostvars[item].files }}/rootfs"
        source: "{{ directory }}{{ hostvars[item].settings.config_dir }}/{{ file }}"

    - name: Remove its copies from the directory of secrets
      ansible.builtin.file: { path: "{{ source }}", state: absent }
      delegate_to: localhost
      become: false
      loop: *initial
      when: *sent
      vars: *file
