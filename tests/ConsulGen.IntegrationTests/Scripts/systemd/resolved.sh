# shellcheck shell=bash
# SystemdMachineTests runs this script.
printf '%s\n' messagebus:x:100:100::/:/bin/false systemd-resolve:x:995:995::/:/bin/false >>/etc/passwd
printf '%s\n' messagebus:x:100: systemd-resolve:x:995: >>/etc/group
ip link add net0 type veth peer name net1
ip address add 10.80.0.1/24 dev net0
ip address add 10.80.0.2/24 dev net0
ip link set net0 up
ip link set net1 up
for i in 1 2; do
    dnsmasq -C /dev/null -R -h -z -a "10.80.0.$i" -A "/example.com/10.9.9.$i" -u root -x \
        "/run/dnsmasq$i.pid"
done
systemctl start dbus systemd-resolved
resolvectl dns net0 10.80.0.1
bundle/install.sh apply bundle/hosts/dc1/server1 | tail -n 1 | sed 's/.*, //'
until consul kv put ready yes >/dev/null 2>&1; do sleep 0.2; done
look() { resolvectl query --legend=no "$1" | sed 's/ *-- .*//'; }
look consul.service.consul
for i in {1..20}; do look "name$i.example.com"; done | sed 's/.*: //' | sort | uniq -c | tr -s ' '
ready() {
    for _ in {1..100}; do
        resolvectl domain consul-dns 2>/dev/null | grep -q '~consul' &&
            systemctl is-active -q consul-dns && break
        sleep 0.2
    done
}
systemctl stop systemd-resolved
systemctl start systemd-resolved
ready
look consul.service.consul
# The advice of docs/integrations/dns.md for Docker, whose bridge appears after systemd-resolved has started.
printf '[Resolve]\nDNSStubListenerExtra=172.17.0.1\n' >>/etc/systemd/resolved.conf
systemctl restart systemd-resolved
ready
ip netns add container
ip link add docker0 up type bridge
ip address add 172.17.0.1/16 dev docker0
ip link add veth0 up master docker0 type veth peer name eth0 netns container
ip -n container address add 172.17.0.2/16 dev eth0
ip -n container link set eth0 up
ip netns exec container dig +short @172.17.0.1 consul.service.consul | tail -n 1
systemctl disable --now --quiet consul-dns
ip -brief link | grep -c consul || :
