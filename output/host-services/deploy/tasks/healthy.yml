# Asks autopilot until `expected` is true.
- name: Wait until {{ what }}
  ansible.builtin.uri: { url: "{{ url }}/v1/operator/autopilot/health", status_code: [200, 429] }
  module_defaults: { ansible.builtin.uri: "{{ api }}" }
  register: health
  until: health.json.Servers is defined and expected
  retries: "{{ patience // 2 }}"
  delay: 2
  failed_when: false
  no_log: true

- name: Stop unless {{ what }}
  ansible.builtin.fail: { msg: "{{ health.json.Servers | default(health.msg) }}" }
  when: health.json.Servers is not defined or not expected
