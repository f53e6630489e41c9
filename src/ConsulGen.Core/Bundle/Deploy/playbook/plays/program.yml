- name: Copy Consul
  hosts: copy_program
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Create its directory
      ansible.builtin.file: { path: "{{ settings.binary | dirname }}", state: directory }

    - name: Copy Consul {{ settings.version }}
      ansible.builtin.copy:
        src: "{{ programs }}/{{ settings.version }}/consul"
        dest: "{{ settings.binary }}-{{ settings.version }}"
        mode: "0755"
        force: false
