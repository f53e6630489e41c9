# shellcheck shell=bash source=common.sh
# Runs the commands with which the guides in docs/generate check a result. It starts with guides.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
guides=${BASH_SOURCE[0]%/*}/../../../docs/generate

run_inline() { # HOST PAGE START: runs the command in the page's text that starts so
    succeeds on "$1" "$(grep -m 1 -oP "\`\K$3[^\`]*" "$guides/$2")"
}

change 'the first start'

title services
lookups=$(guide=$guides/services.md print_block sh 1)
finds_web() { succeeds on old1 "$lookups" && says 10.0.1.1 '1 1 80 web1.node.dc1.consul.'; }
eventually finds_web

title 'systemd and supervisor'
run_inline web1 systemd.md 'systemctl show '
says LimitNOFILE=131072
run_inline old1 systemd.md 'supervisorctl status '
says RUNNING

title firewall
run_inline web1 firewall.md 'nft list '
says 'table inet consul'

title 'load balancers'
run_inline lb1 load-balancers.md 'ip -brief '
says 10.0.0.100
mkdir -p "$HOME/team/secrets"
ln -s "$HOME/secrets" "$HOME/team/secrets/prod"
succeeds env -C "$HOME/team" sh -c "$(guide=$guides/load-balancers.md print_block sh 1)"
says '"10.0.0.1:8300"'
