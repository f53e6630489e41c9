# shellcheck shell=bash source=common.sh
# A colleague opens the web UI in Chromium, and logs in with a read-only token. It starts with ui.yml, and needs
# chromium, libnss3-tools, and the packages of Node.js that .ci/install adds.
# To keep the screenshot, set SCREENSHOT to the path of a PNG file.
. "${BASH_SOURCE[0]%/*}/common.sh"

url=https://10.0.0.1:8501

request() { curl -sS -m 5 --cacert "$HOME/secrets/ca.pem" "$@"; }

on server1 'install -d -m 1777 /srv/consul-tmp'

change 'first start'
grep -qF "$url" README.md
fails 'timed out' request "$url/ui/"

title 'backups work with the default token and a TMPDIR'
on server1 'systemctl start consul-backup && ls /var/lib/consul-backup/*.snap'

own_address=$(ip -o route get 10.0.0.1 | grep -oP 'src \K\S+')
change 'the firewall lets this machine through' "s|192.0.2.0/24|$own_address|"
token=$(show_secret colleagues)
[[ $(request "$url/v1/catalog/nodes") == '[]' ]]
request -X PUT -H @- "$url/v1/kv/a" <<<"X-Consul-Token: $token" | grep -q 'Permission denied'

title 'the browser trusts the CA, logs in, and sees the nodes'
mkdir -p "$HOME/.pki/nssdb"
certutil -d "sql:$HOME/.pki/nssdb" -N --empty-password
certutil -d "sql:$HOME/.pki/nssdb" -A -n consul -t C,, -i "$HOME/secrets/ca.pem"
node "${BASH_SOURCE[0]%/*}/ui.mjs" "$url" "${SCREENSHOT:-$HOME/ui.png}" server1 web1 <<<"$token"
