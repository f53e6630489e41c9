# shellcheck shell=bash source=common.sh
# The playbook inside a team's own: their names, Ansible Vault, a sudo password, import_playbook, --tags and --limit.
# Then the team changes to `consulgen apply`, and merges two branches.
. "${BASH_SOURCE[0]%/*}/common.sh"

edit '/server[23]:/d' 's/web2: { /&ansible_name: shop, /' 's/^consul: { /&install: local, /'
mkdir "$HOME/mirror" # The playbook must copy Consul.
prepare && cd "$HOME"
sed -i 's/^server1 /server1.example.org /; s/^web2 /shop /; /^server[23] /d' hosts.ini
cat secrets/{gossip.key,management.token} >values
grep -ohE '[0-9a-f-]{36}' secrets/tokens/* >>values
grep -hv -e - secrets/hosts/dc1/*-key.pem >>values
echo 'vault password' >password
ansible-vault encrypt --vault-password-file password secrets/{*.key,*.token,tokens/*,hosts/*/*-key.pem} &>/dev/null
on web1 'echo deploy:secret | chpasswd && sed -i s/NOPASSWD:// /etc/sudoers.d/deploy'
on web2 'echo "Defaults requiretty" >>/etc/sudoers.d/deploy'
cat >site.yml <<'YAML'
- name: Something else
  hosts: web1
  gather_facts: false
  tasks: [{ name: Greet, ansible.builtin.debug: { msg: greetings } }]
- name: Consul
  ansible.builtin.import_playbook: bundles/prod/deploy/site.yml
  tags: consul
  vars: { consulgen_secrets: secrets, consulgen_binaries: ~/consul, consulgen_timeout: "300" }
YAML
run() {
    ansible-playbook -i hosts.ini site.yml -e ansible_become_password=secret \
        -e "consulgen_approval=$(cd bundles/prod && list_approvals)" "$@" </dev/null
}

title 'no Vault password'
fails "Can't decrypt" run
export ANSIBLE_VAULT_PASSWORD_FILE=$HOME/password

title 'no directory with Consul'
fails consulgen_binaries= run -e consulgen_new_cluster=true -e consulgen_binaries=
says 'Nothing was changed'

title 'first start'
succeeds run -e consulgen_new_cluster=true --tags consul --diff -vvvv
never_says greetings
for host in server1 web1 web2; do on $host 'journalctl --no-pager' >>"$output"; done
(($(wc -l <values) > 8))
grep -aFf values "$output" >leaks || true
output=$HOME/leaks && [[ ! -s leaks ]] || false
output=$HOME/output
(cd bundles/prod && LEFT_ALONE='server2 server3' check_promise)

if [[ $(ansible-doc -t callback ansible.posix.json </dev/null 2>/dev/null) ]]; then
    title 'the JSON callback'
    ANSIBLE_STDOUT_CALLBACK=ansible.posix.json run --tags consul >"$output"
    last_task=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["plays"][-1]["tasks"][-1])' <"$output")
    [[ $last_task == *"'summary': 'prod: nothing to do"* ]]
else
    title 'skipped: the JSON callback requires the collection ansible.posix'
fi

title 'other tags'
succeeds run --skip-tags consul
says greetings
never_says 'TASK .*Compare'

title 'a limit changes only its hosts, and removes nothing'
edit 's/rack: a/rack: b/' '/web1:/d'
consulgen build "$INVENTORY" -o bundles --quiet
fails 'removes nothing' run --limit shop -e consulgen_prune_all=true
succeeds run --limit shop
says 'web2: 2 files changed' 'The host dc1/web1 is left over, because of --limit'
never_says 'server1: '

title 'the bundle has no new files'
consulgen build "$INVENTORY" -o bundles --check

title 'two branches each add a host, and their merge is deployed as committed'
git() { command git -c user.name=lab -c user.email=lab@example.org "$@"; }
commit_edit() { # SED EXPRESSION...
    edit "$@"
    succeeds consulgen prepare "$INVENTORY" -o bundles --secrets secrets
    git add "$INVENTORY" bundles secrets
    git commit -q -m change
}
git init -q -b main
printf '%s\n' /password /values >.gitignore
commit_edit '/^deploy:/d' 's/install: local, //' '/^  dc1:/a\    networks: [10.0.0.0/16]'
git checkout -q -b first main
commit_edit '/web2:/i\        app1: { address: 10.0.1.3 }'
git checkout -q -b second main
commit_edit '/web2:/a\        web3: { address: 10.0.1.4 }'
succeeds git merge --no-edit first
succeeds consulgen build "$INVENTORY" -o bundles --check
(cd bundles/prod && start_hosts && copy_programs)
sed -i '/^\[all:vars\]/a ansible_become_password=secret' hosts.ini
succeeds launch apply --yes --locked --prune web1 </dev/null
grep -qE 'app1(, web3)?: ' "$output" # Hosts with the same result share a line.
says 'web3: '
(cd bundles/prod && LEFT_ALONE='server2 server3' check_promise)
[[ ! $(git status --porcelain bundles secrets) ]]

title 'a header restarts nothing, and --limit takes the names of the inventory'
before=$(processes server1 web2 web3)
commit_edit '$a\header: Ask the platform team'
succeeds launch apply --yes --locked --limit 'servers,dc1/web2' </dev/null
never_says 'reloaded|restarted'
on server1 'grep -q "Ask the platform team" /etc/consul.d/consul.hcl'
on web2 'grep -q "Ask the platform team" /etc/consul.d/consul.hcl'
on web3 '! grep -q "Ask the platform team" /etc/consul.d/consul.hcl'
[[ $(processes server1 web2 web3) == "$before" ]]
