# shellcheck shell=bash
# SystemdMachineTests runs this script.
cd bundle || exit
rules=hosts/dc1/server1/rootfs/etc/nftables.d/consul.nft
closed() {
    local rules
    sleep 1 # nftables.service does not wait until the table is loaded again
    rules=$(nft list table inet consul 2>/dev/null | grep -c 'dport.*8300.*drop')
    echo "$1: $rules closed, consul $(systemctl is-active consul)"
}
cp "$rules" right
echo 'no rule' >>"$rules"
./install.sh apply hosts/dc1/server1 2>&1 | head -n 1 | cut -d: -f1,2
closed 'broken file'
cp right "$rules"
./install.sh apply hosts/dc1/server1 | tail -n 1 | sed 's/.*, //'
closed installed
echo 'flush ruleset' >/etc/nftables.conf
systemctl start nftables
closed 'nftables started'
systemctl reload nftables
closed 'nftables reloaded'
systemctl restart nftables
closed 'nftables restarted'
for _ in {1..12}; do systemctl reload nftables && sleep 0.3; done
closed 'many reloads'
nft flush ruleset
sleep 22
closed flushed
systemctl kill --signal KILL consul-firewall-watch
closed 'watcher killed'
nft flush table inet consul
sleep 8
closed 'emptied after the kill'
sed -i 's/sleep 20/sleep 1/' hosts/dc1/server1/rootfs/etc/systemd/system/consul-firewall-watch.service
./install.sh apply hosts/dc1/server1 >/dev/null
nft flush ruleset
sleep 3
closed 'flushed with a faster watcher'
rm -rf /tmp/systemd-private-*
systemctl reload consul consul-firewall && closed 'reloaded without /tmp'
systemctl stop consul-firewall
systemctl reload nftables
sleep 2
closed stopped
systemctl stop consul
echo 'no rule' >>/etc/nftables.d/consul.nft
systemctl start consul 2>/dev/null # This starts the firewall too.
closed 'firewall failed'
cp right /etc/nftables.d/consul.nft
until systemctl is-active --quiet consul; do sleep 0.2; done
closed repaired
agent=$(systemctl show -p MainPID consul)
systemctl restart consul-firewall
[[ $(systemctl show -p MainPID consul) == "$agent" ]] || echo 'the firewall has restarted the agent'
