# shellcheck shell=bash
# InstallTests runs this script.
try() { install dnsmasq | grep -o -e 'the old files are back' -e 'the rollback is incomplete.*stopped now' || :; }
printf '%s\n' '[Service]' 'Type=forking' 'ExecStartPre=/bin/sh /etc/may-start' \
    'ExecStart=/usr/sbin/dnsmasq -u root -R --conf-dir=/etc/dnsmasq.d' \
    '[Install]' 'WantedBy=multi-user.target' >/etc/systemd/system/dnsmasq.service
mkdir /etc/dnsmasq.d
echo 'test ! -e /etc/dnsmasq.d/consul.conf' >/etc/may-start
systemctl start dnsmasq
install plain >/dev/null
try
systemctl is-active dnsmasq
echo false >/etc/may-start
try
systemctl is-active dnsmasq || :

# Like Podman's resolver, a program has port 53 of a bridge that has appeared after dnsmasq.
echo true >/etc/may-start
echo bind-interfaces >/etc/dnsmasq.d/own.conf
systemctl reset-failed dnsmasq
systemctl start dnsmasq
ip link add podman1 type bridge
ip address add 10.89.0.1/24 dev podman1
systemd-run --quiet --unit other python3 -c 'import signal, socket
resolver = socket.socket(type=socket.SOCK_DGRAM)
resolver.bind(("10.89.0.1", 53))
signal.pause()'
until ss -Hlun | grep -q 10.89.0.1:53; do sleep 0.1; done
install dnsmasq | grep -o 'dnsmasq would not start.*10.89.0.1' || :

systemctl stop other
rm /etc/dnsmasq.d/own.conf
systemctl restart dnsmasq
run check dnsmasq | grep -o 'after a reboot, dnsmasq misses podman1' || :
systemctl reset-failed dnsmasq
install dnsmasq >/dev/null
systemctl is-active dnsmasq
