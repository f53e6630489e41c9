# shellcheck shell=bash source=common.sh
# Changes that look harmless, but can merge two clusters, delete files, or leave a cluster that no run can change.
. "${BASH_SOURCE[0]%/*}/common.sh"

revert() { cp "$HOME/first.yml" "$INVENTORY"; }

change 'first start' '/web2:/d'
cp "$INVENTORY" "$HOME/first.yml"

title 'a client of another cluster with the same datacenter name'
version=$(sed -n 's/^version=//p' hosts/dc1/web1/install.conf)
add_host foreign 10.0.8.1 && add_host other 10.0.8.2
for host in foreign other; do
    on $host 'install -m 755 /dev/stdin /usr/local/bin/consul' <"$HOME/consul/$version/consul"
done
agent='systemd-run --quiet --unit consul consul agent -data-dir /opt/consul -hcl disable_update_check=true'
on foreign "$agent -server -bootstrap -bind 10.0.8.1"
on other "$agent -bind 10.0.8.2 -retry-join 10.0.8.1"
eventually on other 'grep -q foreign /opt/consul/serf/local.snapshot'
edit '/^        web1:/i\        other: { address: 10.0.8.2 }'
fails 'other is a member of another cluster, with foreign' deploy
says 'Nothing was changed'
[[ $(api web1 agent/members) != *foreign* ]]
crash foreign && crash other && revert

title 'a CA with name constraints'
mkdir "$HOME/company"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=company -days 900 \
    -keyout "$HOME/company/ca-key.pem" -out "$HOME/company/ca.pem" \
    -addext 'nameConstraints=critical,permitted;DNS:example.org' 2>/dev/null
fails 'name constraints' consulgen secrets "$INVENTORY" -o "$HOME/secrets" --rotate ca --from "$HOME/company"
change 'the secrets are as before'
changed_nothing

title "ca_file names another program's file, and the commit is reverted"
# Not the system's trust store, because some sandboxes keep adding their own CA to that.
store=/etc/ssl/company-ca.pem
for host in server1 server2 server3 web1; do on $host "cat >$store" <"$HOME/company/ca.pem"; done
before=$(on web1 "sha256sum $store")
edit "s|^agent:|&\n  tls: { https: { ca_file: $store } }|"
fails certificates-undecided deploy
edit 's/^tls: { /&certificates: generated, /'
succeeds deploy
[[ $(on web1 "sha256sum $store") != "$before" ]]
revert
succeeds deploy
[[ $(on web1 "sha256sum $store") == "$before" ]]

title 'a new client with --limit, behind firewalls'
edit '/^        web1:/i\        web2: { address: 10.0.1.2 }'
fails "web2 can't join, because the firewall rules of server1, server2, server3 must change" deploy --limit web2
succeeds deploy

for host in server1 server2 server3; do on $host 'install -d -o consul /srv/consul-tmp'; done
change 'TMPDIR in the unit' 's|^    servers:|&\n      systemd: { Service: { Environment: TMPDIR=/srv/consul-tmp } }|'
on "$(leader web1)" systemctl start consul-backup

title 'snapshots fail, and a restart without one must be accepted'
for host in server1 server2 server3; do on $host 'chmod 0 /srv/consul-tmp'; done
edit '/TMPDIR/d'
fails '--accept no-snapshot' deploy --timeout 3
succeeds deploy --accept no-snapshot

title 'an old commit, after the gossip key and the management token were replaced'
cp -a "$HOME/secrets" "$HOME/old-secrets"
rotate --rotate gossip.key
rotate --rotate management.token
succeeds deploy
mv "$HOME"/{,new-}secrets && mv "$HOME"/{old-,}secrets
fails '--accept older-secrets' apply --prune-all
says gossip.key management.token 'Nothing was changed'
rm -r "$HOME/secrets" && mv "$HOME"/{new-,}secrets
check_promise
