# Finds out what each host needs. Tasks that run once cost nothing per host.
- name: Show the differences
  ansible.builtin.assert:
    that: errors == []
    fail_msg: "{{ errors | map(attribute='stderr') | join('\n') }}"
    success_msg: "{{ differing | map('regex_replace', hidden, '') | join('\n') or 'nothing to do' }}"
  vars:
    hidden: "{{ '' if ansible_diff_mode else '(?s).*\n' }}"
    results: "{{ ansible_play_hosts | map('extract', hostvars, 'installed') }}"
    differing: "{{ results | selectattr('rc', 'eq', 3) | map(attribute='stdout') }}"
    errors: "{{ results | rejectattr('rc', 'in', [0, 3]) }}"
  run_once: true

- ansible.builtin.import_tasks: leaders.yml

- name: Group the hosts by what they need
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups:
      - "{{ 'start_servers' if is_first_start else 'change_' ~ host.settings.role }}"
      - "{{ 'copy_program' if program in host.installed.stdout else 'change' }}"
  vars:
    host: "{{ hostvars[item] }}"
    program: "would change {{ host.settings.binary | default('-') }}\n"
    # A server that runs but doesn't answer has a new API address. It must not restart together with the others.
    is_first_start: "{{ host.settings.role == 'server' and host.datacenter not in leaders
      and (item in running or 'would be started' in host.installed.stdout) }}"
  # Names only: with -vvv, Ansible prints each item.
  loop: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('installed.rc', 'eq', 3)
    | sort(attribute='turn') | map(attribute='inventory_hostname') }}"
  changed_when: false
  when: not ansible_check_mode
