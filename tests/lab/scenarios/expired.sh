# shellcheck shell=bash source=common.sh
# Certificates expire while the cluster runs, and are replaced as in docs/operate/secrets.md. Needs faketime.
. "${BASH_SOURCE[0]%/*}/common.sh"

title 'first start, with certificates for three minutes'
edit '/web2:/d' '/^backup/d'
prepare && rm -r "$HOME/secrets"
faketime -f "-$((365 * 86400 - 180))" consulgen secrets "$INVENTORY" -o "$HOME/secrets" --new-cluster &>"$output"
expiry=$((SECONDS + 182))
succeeds playbook # consulgen apply would renew them first.
api web1 kv/before -X PUT -d x >/dev/null

title 'they expire, and agents restart'
sleep $((expiry - SECONDS))
for host in server1 server2 web1; do on $host 'systemctl restart consul'; done
eventually on server1 'journalctl -u consul | grep "certificate has expired"'
! api server3 kv/during -X PUT -d x 2>/dev/null || false
fails 'expired on' playbook

change 'renewal'
[[ $(api web1 'kv/before?raw&consistent') == x && $(api web1 kv/after -X PUT -d x) == true ]]
