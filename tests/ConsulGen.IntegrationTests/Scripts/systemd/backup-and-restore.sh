# shellcheck shell=bash
# SystemdMachineTests runs this script.
cd bundle || exit
./install.sh apply hosts/dc1/server1 | tail -n 1 | sed 's/.*, //'
systemctl is-active consul consul-firewall consul-backup.timer
nft list table inet consul | grep -c 'dport.*8300.*drop'
until consul kv put kept yes 2>/dev/null; do sleep 0.2; done
systemctl start consul-backup.service
systemctl show -p Result --value consul-backup.service
systemctl stop consul
rm -rf /opt/consul/*
systemctl start consul
until consul kv put new yes >/dev/null 2>&1; do sleep 0.2; done
consul kv get kept 2>&1
consul snapshot restore /var/backups/consul/*.snap
consul kv get kept
