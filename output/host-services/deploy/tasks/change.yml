- ansible.builtin.import_tasks: install.yml
  vars: { options: "{{ install_options | default('--restart') }}" }

- name: Show the result
  ansible.builtin.assert:
    that: installed.rc == 0
    fail_msg: "{{ installed.stdout }}\n{{ installed.stderr }}"
    success_msg: "{{ installed.stdout_lines | last }}"

- name: Load new firewall rules
  ansible.builtin.shell: { cmd: "{{ installed.stdout | regex_search('(?<=new rules, run: ).*') }}" }
  when: "'new rules, run: ' in installed.stdout"
