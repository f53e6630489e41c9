# shellcheck shell=bash
# InstallTests runs this script.
look() { run check "${1-good}" --porcelain --restart | grep -E '^(problem|needs|action|backup)'; }
copy() { cp --remove-destination /usr/local/bin/consul /opt/bin/consul-2.1.1; }
mkdir /opt/bin
copy
touch /etc/token
install good >/dev/null
until consul acl bootstrap >token 2>/dev/null; do sleep 0.2; done
CONSUL_HTTP_TOKEN=$(sed -n 's/^SecretID: *//p' token)
export CONSUL_HTTP_TOKEN
echo "$CONSUL_HTTP_TOKEN" >/etc/token
install good --backup
for name in default dns; do consul acl set-agent-token $name "$CONSUL_HTTP_TOKEN" >/dev/null; done
look
install good | tail -n 1
grep -oE '"(default|dns)"' /opt/consul/acl-tokens.json
CONSUL_HTTP_TOKEN='' consul acl token read -self | grep -o 'Anonymous Token'

copy
echo >>/opt/bin/consul-2.1.1
systemctl restart consul
look
install good --restart | cut -d. -f1-5
copy
echo /opt/bin/consul-2.1.1 >>/var/lib/consulgen/programs
install good --restart | tail -n 1
look
look unit

cp /opt/bin/consul /opt/bin/launcher
mkdir -p /etc/systemd/system/consul.service.d
printf '[Service]\nExecStart=\nExecStart=/opt/bin/launcher agent -config-dir /etc/consul.d\n' \
    >/etc/systemd/system/consul.service.d/launcher.conf
systemctl daemon-reload && systemctl restart consul
run check good --porcelain | grep -c ^summary
