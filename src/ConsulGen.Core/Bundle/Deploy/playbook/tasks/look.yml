- module_defaults: { ansible.builtin.uri: "{{ api }}" }
  run_once: true
  block:
    - name: Find the leaders
      ansible.builtin.uri: { url: "{{ url }}/v1/status/leader" }
      vars: { agent: "{{ item }}", token: "" }
      delegate_to: "{{ item }}"
      loop: "{{ groups.consul_servers | default([]) }}"
      register: leaders
      until: leaders.json | default('no answer') != ''
      retries: 5
      delay: 2
      failed_when: false
      ignore_unreachable: true
      check_mode: false
      no_log: true

    - ansible.builtin.debug:
        msg: "{{ leaders.results | map(attribute='json', default='-') }}"
