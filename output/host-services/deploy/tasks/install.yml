# Sends a host its directory and its secrets, and runs install.sh. Nothing stays behind.
- name: Run install.sh {{ options }}
  ansible.builtin.shell:
    executable: /bin/bash
    cmd: |
      set -eu
      umask 077
      d=$(mktemp -d)
      trap 'rm -rf "$d"' EXIT
      IFS= read -r archive
      printf %s "$archive" | base64 -d | tar -xz --no-same-owner -C "$d"
      while read -r content path; do
          mkdir -p "$d/${path%/*}"
          printf %s "$content" | base64 -d >"$d/$path"
      done
      bash "$d/install.sh" {{ options }}
    stdin_add_newline: false
    stdin: |
      {{ lookup('pipe', 'tar -cz -C ' ~ bundle | quote ~ ' install.sh -C hosts/' ~ files ~ ' . | base64 -w 0') }}
      {% for path in lookup('pipe', 'cd ' ~ own_secrets | quote ~ ' 2>/dev/null && find . -type f || :').splitlines() %}
      {{ lookup('file', own_secrets ~ '/' ~ path, rstrip=false) | b64encode }} {{ path }}
      {% endfor %}
  vars: { own_secrets: "{{ secrets }}/hosts/{{ files }}" }
  register: installed
  changed_when: (options != '--check' or ansible_check_mode) and 'nothing to do' not in installed.stdout
  failed_when: false
  check_mode: false
  no_log: true
