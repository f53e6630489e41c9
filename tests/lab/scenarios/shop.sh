# shellcheck shell=bash source=common.sh
# nginx, HAProxy and keepalived serve a shop before ConsulGen arrives. The shop loses no request while our listeners,
# sites and shared address are refused, added, changed, rolled back and destroyed. It starts with shop.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"

# By its addresses, and so as the default site of each port.
shops=(http://10.0.0.1 http://10.0.0.11 https://10.0.0.11 http://10.0.0.12:8080 http://10.0.0.200:8080)

create_certificate() { # HOST NAME
    on "$1" "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$2 \
        -keyout /etc/ssl/$2.key -out /etc/ssl/$2.pem" 2>/dev/null
}

is_open() { [[ $(curl -ksS -m 10 "$1") == open ]]; }

are_all_open() { for url in "${shops[@]}"; do is_open "$url" || return; done; }

start_customers() {
    local url i
    for url in "${shops[@]}"; do
        for ((i = 0; i < 20000; i++)); do
            [[ ! -e $HOME/closed ]] || break
            if is_open "$url"; then echo "$url" >>"$HOME/served"; else echo "$url at $SECONDS s"; fi
            sleep 0.1
        done &>>"$HOME/lost" &
        customers+=($!)
    done
}

has_leader() { curl -kfsS -m 5 "$@" | grep -q 8300; } # OPTION... URL

has_leader_at_site() { has_leader --resolve "$1:$2:$3" "$4://$1:$2/v1/status/leader"; } # NAME PORT ADDRESS SCHEME

is_refused() { # TEXT [SED EXPRESSION...]: before any change. The inventory is restored afterwards.
    cp "$INVENTORY" "$HOME/valid.yml"
    edit "${@:2}"
    prepare
    fails "$1" apply
    says 'Nothing was changed'
    cp "$HOME/valid.yml" "$INVENTORY"
}

is_rolled_back() { # TEXT [SED EXPRESSION...]
    cp "$INVENTORY" "$HOME/valid.yml"
    edit "${@:2}"
    prepare
    fails "$1" apply
    says 'the old files are back'
    never_says 'with errors|is down'
    cp "$HOME/valid.yml" "$INVENTORY"
}

title 'the shop is there first'
create_certificate lb1 shop
for host in server1 lb1; do
    on $host 'rm /etc/nginx/sites-enabled/default
        echo "server { listen 80; server_name shop.example.org; return 200 open; }" >/etc/nginx/sites-enabled/shop'
done
on lb1 'cat >>/etc/nginx/sites-enabled/shop' <<'END'
server {
    listen 443 ssl; # not as default_server
    server_name shop.example.org;
    ssl_certificate /etc/ssl/shop.pem;
    ssl_certificate_key /etc/ssl/shop.key;
    return 200 open;
}
END
on lb2 'cat >/etc/haproxy/haproxy.cfg' <<'END'
frontend shop
    mode http
    timeout client 30s
    bind :8080
    http-request return status 200 content-type text/plain string open
END
on lb2 'mkdir -p /etc/keepalived && cat >/etc/keepalived/keepalived.conf' <<'END'
vrrp_instance shop {
    interface eth0
    virtual_router_id 7
    virtual_ipaddress {
        10.0.0.200
    }
}
END
for host in server1 lb1; do on $host 'systemctl enable -q --now nginx'; done
on lb2 'systemctl enable -q --now haproxy keepalived'
eventually are_all_open
shop_files=$(on lb2 'cat /etc/haproxy/haproxy.cfg /etc/keepalived/keepalived.conf')
customers=()
start_customers

title 'a missing certificate is named'
prepare
fails '/etc/ssl/consul.pem, which site.ssl_certificate names' apply
create_certificate lb1 consul

title 'what would harm the shop is refused'
is_refused '/etc/nginx/sites-enabled/shop already has port 443' 's/http: 8500/http: 443/; /^          site:/,/allow/d'
is_refused 'haproxy already listens on TCP port 8080' 's/http: 8500/http: 8080/'
is_refused 'has virtual_router_id 7' 's/vip: 10.0.0.100/vip: 10.0.0.7/'
is_refused 'already has the address 10.0.0.200' 's/vip: 10.0.0.100/vip: 10.0.0.200/'
is_refused 'already serves shop.example.org on port 80' 's/{ server_name: consul/{ server_name: shop/'
is_refused 'uses port 80 without TLS' 's/^            allow:/            listen: 80\n&/'
on server1 'mv /etc/nginx/sites-enabled/{shop,zzz-shop}'
is_refused 'would replace /etc/nginx/sites-enabled/zzz-shop as the default site of port 80'
on server1 'mv /etc/nginx/sites-enabled/{zzz-shop,shop}'
for host in server1 lb1 lb2; do on $host '! ls /var/lib/consulgen/*.state 2>/dev/null'; done

change 'ours are added'
eventually has_leader 10.0.0.100:8500/v1/status/leader
has_leader 10.0.0.12:8500/v1/status/leader
has_leader_at_site consul.example.org 80 10.0.0.1 http
has_leader_at_site consul.example.org 443 10.0.0.11 https
change 'a second run changes nothing'
changed_nothing

change 'ours are changed' 's/http: 8500/http: 8510/' 's/consul.example.org/ui.example.org/'
has_leader 10.0.0.11:8510/v1/status/leader
has_leader 10.0.0.12:8510/v1/status/leader
has_leader_at_site ui.example.org 80 10.0.0.1 http
has_leader_at_site ui.example.org 443 10.0.0.11 https

title 'a reload that fails without an exit code is rolled back'
# Only a file of the team has this port, so nothing knows before the reload that it is taken.
for host in server1 lb1 lb2; do
    on $host 'systemd-run --quiet --unit=squatter python3 -m http.server 9999
        echo "listen 9999;" >/etc/nginx/taken.conf'
done
is_rolled_back 'Address already in use' 's|allow: \[10.0.0.0/8\] }|include: /etc/nginx/taken.conf, &|'
is_rolled_back 'Address already in use' 's|^            allow:|            include: /etc/nginx/taken.conf\n&|'
{ consulgen template haproxy.cfg && printf '%s\n' 'listen taken' '    bind :9999'; } >"$HOME/taken.liquid"
is_rolled_back 'Address already in use' '/^datacenters:/i templates: { haproxy.cfg: taken.liquid }'
change 'the old files work again'
has_leader 10.0.0.11:8510/v1/status/leader
has_leader 10.0.0.12:8510/v1/status/leader

change 'the site of the server is removed, and lb1 switches to HAProxy' '/^      site:/d' \
    '/^          site:/,/allow/c\          software: haproxy'
[[ $(curl -sS -H 'Host: ui.example.org' 10.0.0.1/v1/status/leader) == open ]]
has_leader 10.0.0.11:8510/v1/status/leader
change 'lb1 switches back' '/^          software: haproxy/d'
has_leader 10.0.0.11:8510/v1/status/leader

title 'each program restarts beside ours'
touch "$HOME/closed"
wait "${customers[@]}"
on lb1 'systemctl restart nginx consul-keepalived'
on lb2 'systemctl restart haproxy keepalived consul-haproxy consul-keepalived'
eventually are_all_open
eventually has_leader 10.0.0.100:8510/v1/status/leader
rm "$HOME/closed"
start_customers

change 'the server gets a site again' \
    's/^    servers:/&\n      site: { server_name: ui.example.org, allow: [10.0.0.0\/8] }/'
title 'ours are destroyed'
succeeds answer prod bash -c 'launch destroy'
for host in server1 lb1 lb2; do
    on $host '! find /etc/{nginx,haproxy,keepalived,systemd/system} -name "*consul*" -type f | grep .'
    on $host '! ss -Hltn | grep -E ":85[01]0 " && ! ip address | grep -F 10.0.0.100'
done
touch "$HOME/closed"
wait "${customers[@]}"
cat "$HOME/lost"
[[ ! -s $HOME/lost ]]
echo "the shop has served $(wc -l <"$HOME/served") requests, and lost none"

title 'each program restarts afterwards'
[[ $(on lb2 'cat /etc/haproxy/haproxy.cfg /etc/keepalived/keepalived.conf') == "$shop_files" ]]
for host in server1 lb1; do on $host 'systemctl restart nginx'; done
on lb2 'systemctl restart haproxy keepalived'
eventually are_all_open
