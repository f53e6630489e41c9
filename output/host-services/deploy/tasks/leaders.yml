- name: Ask every server for its leader
  ansible.builtin.uri: { url: "{{ url }}/v1/status/leader" }
  module_defaults: { ansible.builtin.uri: "{{ api }}" }
  vars: { agent: "{{ item }}", token: "" }
  delegate_to: "{{ item }}"
  loop: "{{ groups.consul_servers | default([]) }}"
  run_once: true
  register: servers
  # During an election a server has no leader for a moment. Before the first start it doesn't answer.
  until: servers.json | default('down') != ''
  retries: 5
  delay: 2
  failed_when: false
  ignore_unreachable: true
  check_mode: false

- name: Find a leader and a server that knows it, for each datacenter
  ansible.builtin.set_fact:
    leaders: "{{ dict(datacenters | zip(led | map(attribute='json'))) }}"
    contacts: "{{ dict(datacenters | zip(led | map(attribute='item'))) }}"
    running: "{{ servers.results | selectattr('json', 'defined') | map(attribute='item') }}"
  vars:
    led: "{{ servers.results | selectattr('json', 'defined') | selectattr('json') }}"
    datacenters: "{{ led | map(attribute='item') | map('extract', hostvars, 'datacenter') }}"
  run_once: true
