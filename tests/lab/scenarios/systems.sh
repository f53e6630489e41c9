# shellcheck shell=bash source=common.sh
# One cluster with hosts of four systems. It needs systems.yml, LAB_ROOTS from make-roots.sh, and
# LAB_SYSTEMS='server1=debian11 server2=rust server3=rhel8 web1=debian13 web2=rust web3=rhel8 lb1=rhel8'.
. "${BASH_SOURCE[0]%/*}/common.sh"

title 'the hosts are what they should be'
on server1 'grep -q bullseye /etc/os-release'
on web1 'grep -q trixie /etc/os-release'
on server2 'readlink /usr/bin/install | grep -q cargo && sudo --version 2>&1 | grep -q sudo-rs'
# shellcheck disable=SC2016 # the host expands it
on server3 '[[ $BASH_VERSION == 4.4.* ]] && ! type python3 && /usr/libexec/platform-python -V' 2>/dev/null

title 'one error lists what all hosts lack'
cp "$INVENTORY" "$HOME/good.yml"
edit 's/\(10.0.2.1\), os_family: redhat/\1/' 's/10.0.1.1 }/10.0.1.1, dns_forward: dnsmasq }/'
on server2 'mv /usr/bin/flock /usr/bin/hidden'
fails 'os_family: redhat' deploy
says 'Install the package dnsmasq' 'Install the package util-linux'
for host in server{1,2,3} web{1,2,3} lb1; do on "$host" '[[ ! -e /etc/consul.d && ! -e /etc/nftables.d ]]'; done
on server2 'mv /usr/bin/hidden /usr/bin/flock'
cp "$HOME/good.yml" "$INVENTORY"

change 'first start'
for host in web{1,2,3}; do
    on "$host" 'getent hosts consul.service.consul' >/dev/null
    on "$host" 'setpriv --reuid nobody --regid nogroup --clear-groups cat /etc/consul-apps/traefik/token' >/dev/null
done
curl -fsSk https://10.0.2.1:8501/v1/status/leader | grep -q 8300

change 'a restart' 's/^agent:/&\n  disable_coordinates: true/'
for host in server{1,2,3} web{1,2,3}; do says "$host: "; done

title 'a start that fails is rolled back'
cp "$INVENTORY" "$HOME/good.yml"
for host in web{1,2,3}; do
    edit "s/$host: { /&agent: { client_addr: 10.9.9.9 }, /"
    fails 'cannot assign requested address' deploy
    says 'the old files are back'
    grep -m 1 ^Error "$output" | grep -q "$host: consul did not restart: .*cannot assign requested address"
    on "$host" 'systemctl is-active --quiet consul && ! grep -q 10.9.9.9 /etc/consul.d/consul.hcl'
    cp "$HOME/good.yml" "$INVENTORY"
    succeeds deploy
done

change 'two hosts are removed' '/web[23]:/d' -- --prune web2,web3
for host in web{2,3}; do
    # shellcheck disable=SC2016 # the host expands it
    on "$host" '! pgrep -x consul && [[ ! -e /etc/consul-apps && ! $(nft list tables) ]]'
done

change 'a second run'
changed_nothing
