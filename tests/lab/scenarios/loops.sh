# shellcheck shell=bash source=common.sh
# With loops.yml. A table in Ansible gives the instances of a service, and another role installs the file of geth.
. "${BASH_SOURCE[0]%/*}/common.sh"

has_services() { [[ $(api server1 catalog/node/beacon1 | jq -r '.Services | keys | join(" ")') == "$1" ]]; }

deploy_from_ansible() { succeeds launch apply --yes "$@" </dev/null; }

cd "$HOME"
printf '%s\n' '[beacons]' beacon1 >>hosts.ini
mkdir host_vars
cat >host_vars/beacon1.yml <<'YAML'
env: prod
password: hunter2
nodes: [{ branch: stable, port: 9001 }, { branch: testing, port: 9002 }]
YAML
sed -i '/^deploy:/d; $d' "$INVENTORY"
cat >>"$INVENTORY" <<'YAML'
      hosts_from: { group: beacons }
      agent: { node_meta: { env: "${vars.env}" } }
      services:
        beacon:
          loop: "${vars.nodes}"
          id: "beacon-${item.branch}"
          port: "${item.port}"
          checks: [{ tcp: "${address}:22", interval: 1s, name: "port ${port}" }]
        geth: { managed: false, port: 8545 }
deploy: { ansible_inventory: hosts.ini }
hosts_from: { file: hosts.json, vars: [env, nodes] }
YAML

title 'the first start'
for host in server1 beacon1; do
    on "$host" "install -D -m 755 /dev/stdin /usr/local/bin/consul-$(consul_version)" <"consul/$(consul_version)/consul"
done
deploy_from_ansible --new-cluster
eventually has_services 'beacon-stable beacon-testing'
[[ $(api server1 catalog/node/beacon1 | jq -r .Node.Meta.env) == prod ]]
[[ $(<hosts.json) != *hunter2* ]]

title 'a role installs the file of geth'
on beacon1 'cat >/etc/consul.d/geth.json && systemctl reload consul' <<<'{"service": {"name": "geth", "port": 8545}}'
eventually has_services 'beacon-stable beacon-testing geth'

title 'the table loses a row'
sed -i 's/, { branch: testing, port: 9002 }//' host_vars/beacon1.yml
deploy_from_ansible
eventually has_services 'beacon-stable geth'
on beacon1 'test -e /etc/consul.d/geth.json'
eventually launch status
