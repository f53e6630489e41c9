# Installs each host below $secrets, and starts the containers. Run it again after each build.
# COMPOSE is the command, if it isn't "docker compose".
cd -P -- "$(dirname -- "${BASH_SOURCE[0]}")"
read -ra compose <<<"${COMPOSE:-docker compose}"
mkdir -p "$secrets"
work=$(mktemp -d "$secrets/.host.XXXXXX")
trap 'rm -rf "$work"' EXIT

for host in "${hosts[@]}"; do
    rm -rf "$work"
    mkdir -p "$work" "$secrets/containers/$host"
    cp -R "hosts/$host/." "$work"
    [[ ! -d $secrets/hosts/$host ]] || cp -R "$secrets/hosts/$host/." "$work"
    # Nobody creates ACL tokens in this cluster, so all agents use the management token.
    for acl in "$secrets"/acl/*/; do
        [[ -d $acl/tokens ]] || continue
        tokens=$(sed -n 's/.*"SecretID": "\(.*\)",/\1/p' "$acl"tokens/*.json)
        grep -rlxF "$tokens" "$work" | while IFS= read -r file; do cp "$acl/management.token" "$file"; done || true
    done
    ./install.sh --root "$secrets/containers/$host" "$work"
done
"${compose[@]}" up -d
