# shellcheck shell=bash source=common.sh
# On a host with a copy of rootfs, the agent gets its data directory, but takes none from others. For external.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"

leaves() { # SETUP EXPECTED: the owner and mode of /opt/consul after tmpfiles and the agent's preparation
    title "$1"
    on server1 "rm -rf /opt/consul && $1 && systemd-tmpfiles --create /etc/tmpfiles.d/consulgen-consul.conf"
    on server1 'systemctl reset-failed && systemctl start consul-directories'
    [[ $(on server1 'stat -Lc "%U %a" /opt/consul') == "$2" ]]
}

rsync -rcK --chmod=D755,F644 hosts/dc1/server1/rootfs/ root@server1:/
succeeds on server1 'systemd-sysusers && systemctl daemon-reload'

leaves true 'consul 750'
leaves 'mkdir -p /opt/consul/lost+found' 'consul 750'
leaves 'mkdir -p /srv/consul && ln -s /srv/consul /opt/consul' 'consul 750'
leaves 'install -d -o nobody /opt/consul' 'nobody 755'
leaves 'install -d -m 1777 /opt/consul' 'root 1777'
leaves 'mkdir -p /opt/consul/bin' 'root 755'
leaves 'mkdir /etc/jobs.d && ln -s /etc/jobs.d /opt/consul' 'root 755'

title 'a disk that is mounted after tmpfiles has run'
leaves 'printf "[Mount]\nWhat=tmpfs\nType=tmpfs\nOptions=mode=755\n" >/etc/systemd/system/opt-consul.mount &&
    systemctl daemon-reload' 'consul 750'
on server1 'mountpoint -q /opt/consul && systemctl stop opt-consul.mount && rm /etc/systemd/system/opt-consul.mount'

title 'install.sh has recorded the host, so a missing directory is a missing disk'
leaves 'systemctl daemon-reload && install -D /dev/null /var/lib/consulgen/consul.state' 'root 755'
