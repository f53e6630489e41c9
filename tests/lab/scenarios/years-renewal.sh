# shellcheck shell=bash source=years-common.sh
# The scheduled job of docs/deploy/automation.md renews the certificates twice, with an unrelated merge between. Needs
# faketime.
. "${BASH_SOURCE[0]%/*}/years-common.sh"

lasts_300_days() { read_served_certificate "$1" | openssl x509 -noout -checkend $((300 * 86400)) >/dev/null; }

renew() {
    local host
    title 'the scheduled job'
    if lasts_300_days server1; then false; fi
    run_job renew-certificates
    agents_serve_committed_certificates
    for host in "${hosts[@]}"; do lasts_300_days "$host"; done
}

succeeds faketime -f -340d consulgen secrets staging.yml --new-cluster
start_cluster
says 'Note: secrets/staging/hosts/dc1/server1.pem expires on'
renew

# On that day, the renewed certificates aren't valid yet, so the command replaces them with older ones.
succeeds faketime -f -280d consulgen secrets staging.yml
push 'Let 280 days pass'
sed -i s/INFO/WARN/ staging.yml
succeeds consulgen prepare staging.yml
[[ ! $(git status --porcelain secrets) ]]
merge 'Change the log level'
renew

succeeds consulgen status staging.yml --history
never_says uncommitted
check_writes web1
