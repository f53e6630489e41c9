# shellcheck shell=bash source=common.sh
# An earlier ConsulGen deploys a cluster, and NEW_CONSULGEN takes it over with the same inventory: see .ci/upgrade.
# The argument lists the hosts that get the new files from install.sh. `apply` updates the others.
. "${BASH_SOURCE[0]%/*}/common.sh"

read -ra exported_hosts <<<"$1"
mapfile -t agents < <(grep -oE '(server|web)[0-9]' "$INVENTORY")
vip=$(sed -n 's/^ *vip: //p' "$INVENTORY")

list_node_ids() { for host in "${agents[@]}"; do on "$host" 'cat /opt/consul/node-id; echo'; done; }

export_hosts() { consulgen export "$INVENTORY" -o "$HOME/export" --secrets "$HOME/secrets" --quiet; }

lint_with_baseline() { consulgen lint "$INVENTORY" --baseline "$HOME/lint.json" --profile production "$@"; }

vip_answers() { [[ ! $vip || $(curl -fsS -m 2 "$vip:8500/v1/status/leader") == *:8300* ]]; }

keeps_all_data() {
    [[ $(list_node_ids) == "$node_ids" ]]
    for host in "${agents[@]}"; do on "$host" '! compgen -G "/opt/consul.removed-*"'; done
    eventually has_key server1 before
    eventually vip_answers
}

title 'the old program'
prepare
succeeds apply
api server1 kv/before -X PUT -d x >/dev/null
node_ids=$(list_node_ids)
eventually vip_answers
export_hosts
lint_with_baseline --write-baseline
save_audit "$HOME/audit.json"
list_secrets() { (cd "$HOME/secrets" && find . -type f ! -name index.json ! -name '.git*' -exec sha256sum {} +); }
list_secrets >"$HOME/secrets.sha256"

title 'the new program opens what the old one has stored'
ln -sfn "$NEW_CONSULGEN" "$HOME/bin/consulgen"
lint_with_baseline --fail-on info --format json >"$output" || [[ $? == 1 ]]
# Only a rule that the baseline doesn't know may report something.
while read -r rule; do
    never_says "\"rule\": \"$rule\""
done < <(grep -oP '^ *"[^:"]*: \K[a-z-]+' "$HOME/lint.json")
consulgen audit "$HOME/audit.json" &>"$output" || [[ $? == 1 ]]
says dc1
prepare
(cd "$HOME/secrets" && sha256sum --check --quiet "$HOME/secrets.sha256")
export_hosts

for host in "${exported_hosts[@]}"; do
    title "install.sh on $host"
    tar -c -C "$HOME/export/$host" . | on "$host" 'mkdir -m 700 consulgen && tar -x -C consulgen'
    succeeds on "$host" consulgen/install.sh apply --restart
    keeps_all_data
done

title 'apply'
succeeds deploy
never_says ': removed'
keeps_all_data
if [[ $vip ]]; then
    for host in lb1 lb2; do
        on "$host" 'systemctl is-active --quiet consul-haproxy && systemctl is-active --quiet consul-keepalived'
        on "$host" '! systemctl is-active --quiet haproxy keepalived'
        on "$host" '! systemctl is-enabled --quiet haproxy keepalived'
    done
fi
succeeds apply
changed_nothing
eventually launch status
