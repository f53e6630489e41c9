# Installs each host below $secrets, and starts the containers. Run it again after each build.
# COMPOSE is the command, if it isn't "docker compose".
cd -P -- "$(dirname -- "${BASH_SOURCE[0]}")"
read -ra compose <<<"${COMPOSE:-docker compose}"
mkdir -p "$secrets"
work=$(mktemp -d "$secrets/.host.XXXXXX")
trap 'rm -rf "$work"' EXIT

read_secret() { # DIRECTORY REFERENCE. Nobody creates ACL tokens here, so all agents use the management token.
    case $2 in
        tokens.json*) cat "$1/management.token" ;;
        values.json*) sed -n "s/^  \"${2#*#}\": \"\(.*\)\",*\$/\1/p" "$1/values.json" | sed 's/\\\(.\)/\1/g' ;;
        *) cat "$1/$2" ;;
    esac
}

for i in "${!hosts[@]}"; do
    root=$secrets/containers/${hosts[i]} cluster=$secrets/${clusters[i]}
    rm -rf "$work"
    mkdir -p "$work" "$root"
    cp -R "hosts/${hosts[i]}/." "$work"
    while read -r reference target; do
        mkdir -p "$work/${target%/*}"
        read_secret "$cluster" "$reference" >"$work/$target"
    done < <(sed -n 's/^source=//p' "$work/install.conf")
    [[ ! -e $cluster/management.token ]] || cp "$cluster/management.token" "$work" # Only servers install it.
    ./install.sh apply --root "$root" "$work"
done
"${compose[@]}" up -d
