---
# Saves how Consul runs on each host, for `consulgen import --hosts`. It only reads on the hosts.
# The directory consulgen_collected is new and private. It gets secrets, and the command deletes it.

- name: Collect how Consul runs
  hosts: all
  become: true
  gather_facts: false
  vars:
    # Runs on each host, which needs no Python. It prints lines of the form "@KEY BASE64...".
    consulgen_read: !unsafe |
      exec 2>/dev/null
      shopt -s nullglob dotglob
      export LC_ALL=C PATH="$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin"
      declare -A seen=() # data directories

      emit() { # KEY VALUE...
          local value
          for value in "${@:2}"; do printf '\n@%s %s\n' "$1" "$(printf %s "$value" | base64 -w0)"; done
      }

      save() { # PATH...
          local path content
          for path; do
              [[ -f $path ]] || continue
              content=$(base64 -w0 <"$path") || emit error "Can't read $path."
              printf '\n@file %s %s\n' "$(printf %s "$path" | base64 -w0)" "$content"
          done
      }

      show() { systemctl show -p "$1" -- "$unit.service" | cut -d= -f2- | sed 's/ (ignore_errors=.*//'; }

      list_supervisor_files() {
          local main
          for main in /etc/supervisor/supervisord.conf /etc/supervisord.conf; do
              [[ -f $main ]] || continue
              echo "$main"
              # shellcheck disable=SC2046 # patterns of files
              (cd "${main%/*}" && realpath -qse $(sed -n 's/^files *= *//p' "$main"))
          done
      }

      find_unit_files() { # sets unit_files and environment_files
          unit_files=() environment_files=()
          if [[ $manager == systemd ]]; then
              mapfile -t unit_files < <({ show FragmentPath; show DropInPaths; } | tr ' ' '\n' | grep '\.service')
              mapfile -t environment_files < <(show EnvironmentFiles)
          elif [[ $manager == supervisor ]]; then
              # The program's file comes first, and then that of its group.
              mapfile -t unit_files < <({
                  list_supervisor_files | xargs -d '\n' grep -lE "^\[program: *$unit *\]"
                  list_supervisor_files | xargs -d '\n' grep -lE "^programs *[=:](.*[ ,])?$unit([ ,]|\$)"
              } | awk '!seen[$0]++')
          fi
      }

      find_config_files() { # ARGUMENT...: sets config_files and config_paths
          local word before='' path
          config_files=() config_paths=()
          for word; do
              path=''
              [[ $before != ?(-)-config-@(dir|file) ]] || path=$word
              [[ $word != ?(-)-config-@(dir|file)=* ]] || path=${word#*=}
              before=$word
              [[ $path ]] || continue
              path=$(cd "$directory" && realpath -ms -- "$path")
              config_paths+=("$path")
              if [[ ! -d $path ]]; then
                  config_files+=("$path")
              elif [[ " $*" == *-config-format* ]]; then
                  config_files+=("$path"/*)
              else
                  config_files+=("$path"/*.{hcl,json})
              fi
          done
      }

      emit_agent() { # COMMAND THAT RUNS ITS CONSUL...
          local version members own
          version=$(timeout 60 "$@" version </dev/null | sed -n '1s/^Consul v\?\([0-9.]*\)[^+]*\(+ent\)\?.*/\1\2/p')
          [[ $version ]] || return
          seen[$data_dir/]=1
          emit agent ''
          for own in version manager unit binary directory data_dir; do emit "$own" "${!own}"; done
          emit unit_files "${unit_files[@]}"
          save "${unit_files[@]}" "${environment_files[@]}" "${config_files[@]}"
          # Consul ignores `encrypt` once it has a keyring.
          emit gossip_key "$(cut -sd '"' -f2 "$data_dir/serf/local.keyring" | head -n 1)"
          members=$(grep -aE '^(not-)?alive: ' "$data_dir/serf/local.snapshot")
          # A client only needs to tell its own address.
          own=$(ip -o address | sed -E 's,.* inet6? ([^ /]*).*, \1:\n[\1]:,')
          [[ -d $data_dir/raft ]] || members=$(grep -F "$own" <<<"$members")
          emit members "$members"
      }

      read_process() { # PID
          local args uid gid file main age
          mapfile -d '' -t args <"/proc/$1/cmdline"
          binary=$(readlink "/proc/$1/exe") binary=${binary% (deleted)}
          [[ ${args[1]} == agent && "${binary##*/} ${args[0]##*/}" == *consul* ]] || return
          [[ /proc/$1/root/etc -ef /etc ]] || { emit error 'Consul runs in a container.' && return; }
          [[ ${args[0]} != /* || ! -x ${args[0]} ]] || binary=${args[0]}
          directory=$(readlink "/proc/$1/cwd") data_dir=''
          for file in "/proc/$1/fd"/*; do
              file=$(readlink "$file")
              [[ $file != */serf/local.snapshot ]] || data_dir=${file%/serf/*}
          done
          manager=supervisor unit=$(tr '\0' '\n' <"/proc/$1/environ" | sed -n 's/^SUPERVISOR_GROUP_NAME=//p')
          if [[ $unit ]]; then
              process=$(tr '\0' '\n' <"/proc/$1/environ" | sed -n 's/^SUPERVISOR_PROCESS_NAME=//p')
              main=$(supervisorctl pid "$unit:$process")
              # Only a program without a [group:NAME] has a group with its own name.
              ! list_supervisor_files | xargs -d '\n' grep -qE "^\[group: *$unit *\]" || unit=$process
          else
              manager=systemd
              unit=$(sed -n '\,/user@,d; s,^\(0:\|.*:name=systemd\):.*/\(.*\)\.service$,\2,p' "/proc/$1/cgroup")
              unit=${unit%%$'\n'*} main=$(show MainPID)
          fi
          # An agent that somebody started by hand can be in the unit of sshd or cron.
          [[ $unit == *consul* || ($unit != rc-local && $main == "$1") ]] || manager='' unit=''
          read -r uid gid < <(sed -n 's/^[UG]id:\t[0-9]*\t\([0-9]*\).*/\1/p' "/proc/$1/status" | paste -s)
          find_unit_files
          find_config_files "${args[@]}"
          # Any user can start a program with this name, so root doesn't run it.
          emit_agent setpriv --reuid "$uid" --regid "$gid" --clear-groups /proc/self/fd/3 3<"/proc/$1/exe" || return
          emit args "${args[@]}"
          # A directory changes when a file is deleted. The start of a process is in ticks of 10 ms since the boot.
          age=$(($(cut -d. -f1 /proc/uptime) - $(sed 's/.*) //' "/proc/$1/stat" | cut -d' ' -f20) / 100))
          emit edited "$(find -L /nonexistent "${config_files[@]}" "${config_paths[@]}" -maxdepth 0 \
              -newermt "@$(($(date +%s) - age + 2))" -print -quit)"
          emit user "$(getent passwd "$uid" | cut -d: -f1)"
          emit group "$(getent group "$gid" | cut -d: -f1)"
      }

      read_stopped() { # MANAGER UNIT COMMAND: if it has data that no other agent uses
          local line name words
          manager=$1 unit=$2 line=$3 directory=/
          [[ $line =~ ([^\ =]*consul[^\ /]*)\ +agent ]] || return
          binary=$(command -v "${BASH_REMATCH[1]}")
          find_unit_files
          while IFS='=' read -r name words; do
              line=${line//"\${$name}"/"$words"} line=${line//"\$$name"/"$words"}
          done < <(grep -hE '^\w+=' /dev/null "${environment_files[@]}"; show Environment | xargs -n 1)
          read -ra words <<<"${line//[\"\']/}"
          find_config_files "${words[@]}"
          data_dir=$(cat "${config_files[@]}" - <<<"${words[*]}" | grep -v '^ *\(#\|//\)' |
              sed -n 's/.*data[-_]dir"\?[ =:]*"\?\([^" ]*\).*/\1/p' | tail -n 1 | xargs -rd '\n' realpath -e)
          [[ -d $data_dir/serf && ! ${seen[$data_dir/]} ]] && emit_agent "$binary"
      }

      [[ $EUID == 0 ]] || { emit error 'Only root can read how Consul runs. Allow become.' && exit; }
      emit hostname "$(uname -n)"
      while IFS=/ read -r _ _ pid _; do read_process "$pid" </dev/null; done < <(grep -lzx agent /proc/[0-9]*/cmdline)
      for file in /etc/systemd/system/*.wants/*.service {/etc,/lib,/usr/lib}/systemd/system/*consul*.service; do
          unit=${file##*/} unit=${unit%.service}
          ! grep -q consul - "$file" <<<"$unit" || read_stopped systemd "$unit" "$(show ExecStart)"
      done
      for file in $(list_supervisor_files); do
          while read -r unit; do
              section=$(sed -n "/^\[program: *$unit *\]/,/^\[/p" "$file" | sed -n '/^command/,/^[a-z[]/p' | paste -s)
              read_stopped supervisor "$unit" "$section" </dev/null
          done < <(sed -n 's/^\[program: *\([^] ]*\).*/\1/p' "$file")
      done
      emit end ''

    # Runs on your machine, and writes those lines to DIRECTORY/HOST.
    consulgen_save: !unsafe |
      import base64, json, os, sys
      from pathlib import Path

      FACTS = "consulgen-facts.json"
      directory, name, failure = Path(sys.argv[1]), sys.argv[2], sys.argv[3]
      if "publickey" in failure:
          failure = failure.strip() + " If your SSH key has a passphrase, run `ssh-add` first."
      host = directory / name.replace("/", "_").lstrip(".")
      os.umask(0o077)
      directory.mkdir(exist_ok=True)
      host.mkdir()
      (host / FACTS).write_text('{"error": "The playbook was interrupted."}')

      lines = [line[1:].split(" ") for line in sys.stdin.read().splitlines() if line.startswith("@") and " " in line]
      facts = agent = {"ansible_name": name, "agents": []}
      if not any(key in ("end", "error") for key, *_ in lines):
          lines, facts["error"] = [], "The connection ended." if lines or not failure else failure
      for key, value, *content in lines:
          text = base64.b64decode(value).decode("utf-8", "replace")
          if key == "file":
              path = host / "rootfs" / os.path.normpath("/" + text).lstrip("/")
              path.parent.mkdir(parents=True, exist_ok=True)
              path.write_bytes(base64.b64decode(content[0]))
          elif key == "agent":
              agent = {"unit_files": [], "args": [], "members": {}}
              facts["agents"].append(agent)
          elif key == "members":
              for state, _, member in (line.partition(": ") for line in text.splitlines()):
                  node, _, address = member.rpartition(" ")
                  if state == "alive":
                      agent[key][node] = address.rpartition(":")[0].strip("[]")
                  else:
                      agent[key].pop(member, None)
          elif key in ("unit_files", "args"):
              agent[key].append(text)
          elif text:
              (facts if key in ("hostname", "error") else agent)[key] = text
      (host / FACTS).write_text(json.dumps(facts, indent=2) + "\n")
  tasks:
    - name: Connect, and become root
      ansible.builtin.raw: bash -c true
      register: consulgen_login
      changed_when: false
      check_mode: false
      ignore_errors: true
      ignore_unreachable: true

    - name: Read the units, command lines and configuration of agents
      ansible.builtin.raw: bash -O extglob -c {{ consulgen_read | quote }}
      when: consulgen_login.rc | default(1) == 0
      register: consulgen_host
      no_log: true
      changed_when: false
      check_mode: false
      ignore_errors: true
      ignore_unreachable: true

    - name: Save them on this machine
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - -Ic
          - "{{ consulgen_save }}"
          - "{{ consulgen_collected }}"
          - "{{ inventory_hostname }}"
          - "{{ consulgen_login.stdout | default('') | trim or consulgen_login.msg | default('') }}"
        stdin: "{{ consulgen_host.stdout | default('') }}"
      delegate_to: localhost
      vars:
        ansible_become: false
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      no_log: true
      changed_when: false
      check_mode: false
