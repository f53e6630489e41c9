# shellcheck shell=bash
# FirewallConsumerTests runs this script.
mount -t tmpfs none /run
mount -t tmpfs none /var/log
mkdir -p /run/firewalld/policies
cp "$2" /run/firewalld/policies
mount --bind /run/firewalld /etc/firewalld
export DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/bus
dbus-daemon --session --address="$DBUS_SYSTEM_BUS_ADDRESS" --fork
firewalld --nofork --nopid >/dev/null 2>&1 &
until firewall-cmd --state; do sleep 0.2; done >/dev/null 2>&1
firewall-cmd -q --add-port=9000/tcp
