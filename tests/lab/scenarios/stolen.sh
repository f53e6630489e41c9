# shellcheck shell=bash source=common.sh
# Follows "Lock out a stolen host" in docs/operate/secrets.md. Afterwards, the cluster accepts none of the old secrets.
. "${BASH_SOURCE[0]%/*}/common.sh"

old=$HOME/stolen
status_for() { on server1 "curl -so /dev/null -w '%{http_code}' -H 'X-Consul-Token: $1' 127.0.0.1:8500/v1/agent/self"; }
accepts_old_certificate() {
    on server1 'cat /etc/consul.d/tls/ca.pem' >"$HOME/trusted.pem"
    openssl verify -CAfile "$HOME/trusted.pem" "$old/hosts/dc1/web2.pem" &>/dev/null
}

change 'first start' '/server[23]:/d'
cp -r "$HOME/secrets" "$old"
start_writer web1
accepts_old_certificate
[[ $(status_for "$(<"$old/management.token")") == 200 ]]

title 'its agent still runs'
on web2 'systemctl stop ssh && pkill sshd || :'
edit '/web2:/d'
fails 'If Consul still runs at 10.0.1.2, stop it' deploy --prune web2 --timeout 20

crash web2
change 'remove the host' -- --prune web2

for step in --rotate --drop-previous; do
    for name in gossip.key management.token tokens.json; do rotate $step $name; done
    change "$step the gossip key and the tokens"
done

for step in --rotate --activate --drop-previous; do
    rotate $step ca
    change "$step the CA"
done

[[ $(<"$HOME/secrets/index.json") != *previous* && $(api server1 agent/members) != *web2* ]]
[[ $(api server1 operator/keyring) != *"$(<"$old/gossip.key")"* ]]
mapfile -t tokens < <(grep -ohE '[0-9a-f-]{36}' "$old"/{management.token,tokens/*})
for token in "${tokens[@]}"; do
    [[ $(status_for "$token") == 403 ]]
done
if accepts_old_certificate; then false; fi
check_writes web1
