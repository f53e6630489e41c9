# shellcheck shell=bash source=years-common.sh
# A new CA is deployed and cancelled. Then the team's own CA replaces the old one, and each command runs twice.
. "${BASH_SOURCE[0]%/*}/years-common.sh"

secrets() { consulgen secrets staging.yml "$@"; }

agents_trust_only() { # FILE
    local host
    for host in "${hosts[@]}"; do
        [[ $(on "$host" 'cat /etc/consul.d/tls/ca.pem') == "$(<"$1")" ]]
        read_served_certificate "$host" | openssl verify -CAfile "$1" >"$output"
    done
}

take_step_twice() { # OPTION...
    succeeds secrets "$@"
    merge "$*"
    if [[ $1 == --rotate ]]; then fails "wasn't replaced" secrets "$@"; else succeeds secrets "$@"; fi
    [[ ! $(git status --porcelain) ]]
    run_job deploy-on-merge
    never_says 'reloaded|restarted'
}

mkdir "$HOME/company"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=CompanyCA -days 3000 \
    -addext keyUsage=keyCertSign,cRLSign -keyout "$HOME/company/ca-key.pem" -out "$HOME/company/ca.pem" &>"$output"
succeeds secrets --new-cluster
start_cluster
cp secrets/staging/ca.pem "$HOME/old-ca.pem"

take_step_twice --rotate ca
fails '--cancel ca' secrets --rotate ca --from "$HOME/company"
take_step_twice --cancel ca
agents_trust_only "$HOME/old-ca.pem"

take_step_twice --rotate ca --from "$HOME/company"
git clone -q "$HOME/origin" "$HOME/colleague"
take_step_twice --activate ca

title 'a colleague cancels too late'
cd "$HOME/colleague" || exit
succeeds secrets --cancel ca
fails 'already uses the new CA' consulgen apply staging.yml --yes --accept older-secrets,unknown-secrets
says 'Nothing was changed'
cd "$HOME/team" || exit

take_step_twice --drop-previous ca
agents_trust_only "$HOME/company/ca.pem"
agents_serve_committed_certificates
check_writes web1
