# shellcheck shell=bash
# InstallTests runs this script.
look() {
    echo "$(getent hosts consul.service.consul | wc -l) name, $(nft list tables | wc -l) table," \
        "$(ip -o link | grep -c consul-dns) links, $(grep -c DEBUG /etc/consul.d/consul.hcl) debug"
}
run check dnsmasq | grep lacks # Debian's dnsmasq-base has no unit.
printf '%s\n' '[Service]' 'ExecStart=/usr/sbin/dnsmasq -k -u root -R --conf-dir=/etc/dnsmasq.d' \
    '[Install]' 'WantedBy=multi-user.target' >/etc/systemd/system/dnsmasq.service
mkdir /etc/dnsmasq.d
echo 'hosts: dns' >/etc/nsswitch.conf
if systemctl cat systemd-resolved >/dev/null 2>&1; then
    systemctl mask --quiet systemd-resolved # So that the bundle which needs it fails below.
fi
rm -f /etc/resolv.conf # It can be a link to a file of systemd-resolved.
echo 'nameserver 192.0.2.1' >/etc/resolv.conf
install dnsmasq >/dev/null
until consul catalog services -http-addr 127.0.0.1:8500 2>/dev/null | grep -q consul; do sleep 0.2; done
run check dnsmasq --porcelain | grep -e ^broken -e ^action | cut -d' ' -f1-9
echo 'nameserver 127.0.0.1' >/etc/resolv.conf
run check dnsmasq
printf '%s\n' '#!/bin/sh' >/usr/local/bin/resolvectl # but its unit needs a running systemd-resolved
chmod 755 /usr/local/bin/resolvectl
install resolved | tail -n 1
look
install other --keep-rollback | tail -n 1
look
run rollback other
look
run rollback other
run check dnsmasq
