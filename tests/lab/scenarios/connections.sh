# shellcheck shell=bash source=common.sh
# One SSH command answers all questions to a server. It ends with the run, and a broken one never passes for an answer.
. "${BASH_SOURCE[0]%/*}/common.sh"
exec </dev/null

count_commands() { # COMMAND...
    : >"$HOME/commands"
    ANSIBLE_SSH_EXECUTABLE=$HOME/bin/counting-ssh succeeds "$@" && wc -l <"$HOME/commands"
}

has_relay() { on "$1" 'pgrep -f "hosts[.]relay"' >/dev/null; } # HOST

has_no_relays() { ! has_relay server1 && ! has_relay server2 && ! has_relay server3; }

count_lock_seconds() { on "$1" 'cat /var/lib/consulgen/prod.lock' | jq '.expires - now | floor'; } # HOST

start_restart() { # in the background. Returns once it is changing servers.
    : >"$output"
    edit '/disable_coordinates/{ s/false/true/; t; s/true/false/; }'
    prepare
    launch apply --yes &>"$output" &
    run=$!
    eventually grep -q 'Take a snapshot' "$output"
}

change 'start' 's/^agent:/&\n  disable_coordinates: false/' '/web2:/d'
# shellcheck disable=SC2016 # that script expands it
printf '#!/bin/sh\necho >>"$HOME/commands"\nexec ssh "$@"\n' >"$HOME/bin/counting-ssh"
chmod 755 "$HOME/bin/counting-ssh"
(($(count_commands launch status) == 3))
(($(count_commands launch apply --yes) == 7))
eventually has_no_relays

title 'a sudo password, and a login as root'
on server1 'echo deploy:secret | chpasswd && sed -i s/NOPASSWD:// /etc/sudoers.d/deploy'
sed -i 's/^server1 .*/& ansible_become_password=wrong/; s/^server3 .*/& ansible_user=root/' "$HOME/hosts.ini"
fails 'server1 is unreachable' launch status
says 'sudo password'
sed -i 's/=wrong/=secret/' "$HOME/hosts.ini"
(($(count_commands launch status) == 3))

fails consulgen_timeout launch apply --yes --timeout 0
if ansible-doc -t connection ssh | grep password_mechanism >/dev/null; then # It passes a password in shared memory.
    sed -i "s/^server2 .*/& ansible_password=password-$LAB_ID/" "$HOME/hosts.ini"
    succeeds launch status
    if grep -qrs "password-$LAB_ID" /dev/shm; then false; fi
    sed -i 's/ ansible_password=.*//' "$HOME/hosts.ini"
fi

title "sudo's requiretty, and a connection plugin that closes its input"
on server2 'echo "Defaults requiretty" >>/etc/sudoers.d/deploy'
succeeds launch status
on server2 'sed -i /requiretty/d /etc/sudoers.d/deploy'
mkdir "$HOME/plugins"
cat >"$HOME/plugins/plain.py" <<'PYTHON'
import subprocess
from ansible.plugins.connection import ConnectionBase

DOCUMENTATION = "{ name: plain, short_description: Runs ssh as root., options: {} }"


class Connection(ConnectionBase):
    transport = "plain"
    put_file = fetch_file = None

    def _connect(self):
        return self

    def close(self):
        pass

    def exec_command(self, cmd, in_data=None, sudoable=True):
        result = subprocess.run(["ssh", "root@10.0.0.3", cmd], input=in_data or b"", capture_output=True)
        return result.returncode, result.stdout, result.stderr
PYTHON
sed -i 's/^server3 .*/& ansible_connection=plain ansible_become=false/' "$HOME/hosts.ini"
(($(ANSIBLE_CONNECTION_PLUGINS=$HOME/plugins count_commands launch status) == 2))
sed -i 's/ ansible_connection=.*//' "$HOME/hosts.ini"

title 'all connections break during a run'
start_restart
pkill -KILL -x ssh
wait "$run" || succeeds launch apply --yes
check_promise
eventually has_no_relays
for server in server1 server2 server3; do on $server 'test ! -e /var/lib/consulgen/prod.lock'; done

title 'a killed run leaves no process, and its locks expire within a minute'
start_restart
pkill -KILL -f ansible-playbook
wait "$run" || :
eventually has_no_relays
for server in server1 server2 server3; do (($(count_lock_seconds $server) <= 60)); done
succeeds launch apply --yes
check_promise

title 'a server stops answering during a run'
start_restart
follower=$(printf '%s\n' server1 server2 server3 | grep -vx "$(leader web1)" | tail -n 1)
unplug "$follower"
if wait "$run"; then false; fi
plug "$follower"
eventually launch apply --yes
check_promise

title 'two servers are off'
crash server2
unplug server3
time ANSIBLE_TIMEOUT=5 fails 'server2 is unreachable' launch status
says 'server3 is unreachable'
title 'done'
