# shellcheck shell=bash source=common.sh disable=SC2034 # The scenarios use the variables.
# What readme.sh and readme-copy.sh share: a checkout with a committed bundle, for any inventory, and hosts that have
# only Consul's binary and Debian's packages.
. "${BASH_SOURCE[0]%/*}/common.sh"

print_section() { awk -v title="## $1" '/^## / { is_in = $0 == title } is_in' output/*/README.md; } # TITLE

print_step() { guide=<(print_section "$1") print_block sh "$2"; } # TITLE NUMBER

follow_step() { answer y bash -c "$(print_step "$@")"; } # TITLE NUMBER

read_setting() { sed -n "s/^$2=//p" "$1/install.conf"; } # DIRECTORY KEY, in the lab's vendored bundle

# shellcheck disable=SC2029 # The caller quotes the command.
on_host() { ssh "root@$(read_setting "$1" address)" "${@:2}"; } # DIRECTORY COMMAND

list_agent_processes() { for host in "${agents[@]}"; do on_host "$host" 'pgrep -f "^[^ ]*consul agent"'; done; }

verify() { bash -c "$(print_step Verify 1)" </dev/null; }

is_complete() { verify &>"$output" && [[ $(grep -cE ' alive +(server|client) ' "$output") == "${#agents[@]}" ]]; }

has_dns_token() { # Without it, an agent denies that it knows a name.
    local security
    security=$(read_setting "$first" security_setting)
    [[ $security != *'default_policy deny'* || $security == *tokens.@(dns|default)* ]]
}

resolves() { # SERVICE DIRECTORY...: to exactly the addresses of these hosts. Without a token for DNS, the API answers.
    local found host header url
    if has_dns_token; then
        found=$(on_host "${agents[-1]}" dig +short +tcp @127.0.0.1 -p "$(read_dns_port)" "$1.service.consul")
    else
        header="X-Consul-Token: $(consulgen secrets inventory.yml --quiet --show management.token)"
        url="$(read_setting "$first" api)/v1/health/service/$1?passing"
        found=$(on_host "$first" "curl -fsS -H @- $url" <<<"$header" | jq -r '.[].Node.Address')
    fi
    echo "$1 is at: $found"
    [[ $(sort -u <<<"$found") == "$(for host in "${@:2}"; do read_setting "$host" address; done | sort -u)" ]]
}

read_dns_port() { grep -rhoPs '^ *"?dns"? *[=:] *\K[0-9]+' "${agents[-1]}/rootfs" || echo 8600; }

install_consul() { # DIRECTORY
    on "$(find_machine "$1")" "install -D /dev/stdin $(read_setting "$1" binary)" \
        <"$HOME/consul/$(read_setting "$1" version)/consul"
}

find_machine() { basename -s .address "$(grep -lFx "$(read_setting "$1" address)" "$LAB"/run/*.address)"; } # DIRECTORY

list_hosts() { grep -lx "role=$1" "$described"/hosts/*/*/install.conf | sed 's,/install.conf$,,' || :; } # ROLE

is_external() { grep -qs 'hosts: external' ./*.yml; }

add_include() { on_host "$balancer" "sed -i '1a $1' /etc/nginx/nginx.conf"; } # DIRECTIVE

has_only_our_kernel_settings() {
    [[ $(on_host "$balancer" 'cat /proc/sys/net/ipv4/{ip_forward,tcp_keepalive_time}' | xargs) == '1 30' ]]
}

has_no_management_token() {
    for host in "${hosts[@]}"; do
        on_host "$host" '! find /etc /opt /data -name "initial-management*" 2>/dev/null | grep .' || return
    done
    [[ ! -d export || ! $(find export -name '*management.*') || ! $(read_setting "$first" initial_token_key) ]]
}

described=$(find_vendored_bundle)

title 'a checkout that only its owner can read'
mkdir "$HOME/repository" && cd "$HOME/repository"
grep -vFx 'deploy: { vendor: true }' "$INVENTORY" >inventory.yml
succeeds consulgen build inventory.yml
git init -q && git add -A && git -c user.name=lab -c user.email=lab@example.org commit -qm 'Add the cluster'
(umask 077 && git clone -q . ../checkout) && cd ../checkout
chown -R 4242:4242 output
hosts=("$described"/hosts/*/*)
mapfile -t servers < <(list_hosts server)
mapfile -t agents < <(list_hosts server && list_hosts client)
first=${servers[0]} balancer=$(list_hosts load_balancer | head -n 1)
unit=$(read_setting "$first" unit) config_dir=$(read_setting "$first" config_dir)
data_dir=$(read_setting "$first" data_dir)
for host in "${agents[@]}"; do install_consul "$host"; done

title "hosts with a strict umask, and with the nginx.conf of nginx.org's package"
for host in "${agents[-1]}" $balancer; do
    on_host "$host" 'echo umask 027 >.bashrc'
    [[ $(on_host "$host" umask) == 0027 ]]
done
if [[ $balancer ]]; then
    # That package has the stream module built in.
    on_host "$balancer" 'rm -f /etc/nginx/modules-enabled/* && cat >/etc/nginx/nginx.conf' <<'END'
load_module modules/ngx_stream_module.so;
user www-data;
pid /run/nginx.pid;
events {}
http { include /etc/nginx/conf.d/*.conf; }
END
    # As on a hardened machine with Docker, which turns forwarding on when it starts.
    on_host "$balancer" 'echo net.ipv4.ip_forward=0 >/etc/sysctl.d/50-hardening.conf'
    on_host "$balancer" 'sysctl -qw net.ipv4.ip_forward=1'
fi
