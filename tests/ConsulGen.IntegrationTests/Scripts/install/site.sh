# shellcheck shell=bash
# InstallTests runs this script. It prints the first line of each refusal, and who answers for each name.
apply() {
    local bundle=${1:-site}
    "$bundle/install.sh" apply "$bundle/hosts/dc1/server1" 2>&1 | grep '^server1: ' | sed 's/ Nothing was changed.*//'
}
ask() { curl -sS -m 5 -H "Host: $1" "${@:2}" "$ADDRESS/v1/status/peers" | grep -oE 'open|8300|401' | sed -n 1p; }
shop() { echo "server { $1; return 200 open; }" >/etc/nginx/conf.d/shop.conf; }

mkdir -p /etc/nginx/{conf.d,sites-enabled} /var/{log,lib}/nginx
rm -f /etc/nginx/{conf.d,sites-enabled}/*
echo 'user root; pid /run/nginx.pid; events {} http { include conf.d/*.conf; }' >/etc/nginx/nginx.conf
shop 'listen 80'
systemctl start nginx
master=$(systemctl show -p MainPID nginx)

apply
echo 'alice:{PLAIN}sesame' >/etc/nginx/users
apply
sed -i 's|include conf.d|include sites-enabled/*; &|' /etc/nginx/nginx.conf
apply
apply default
shop 'listen 80; server_name _ localhost'
apply default
# With a name, the shop stays reachable.
shop 'listen 80; server_name _ shop.example.org'
default/install.sh check --porcelain default/hosts/dc1/server1 2>&1 | grep -oE '^summary|has no name'
shop 'listen 80 default_server; server_name shop.example.org "Consul.example.org"'
apply
shop "listen $ADDRESS:80"
apply
shop 'listen 127.0.0.2:80'
apply
shop 'listen 80 default_server proxy_protocol'
apply
shop 'listen [::]:80 ipv6only=off'
apply
sed -i 's|http {|& satisfy any; allow all;|' /etc/nginx/nginx.conf
shop 'listen 80 default_server; server_name shop.example.org; # server_name consul.example.org;
    listen 81'
apply | grep -o 'consul started'
until [[ $(ask consul.example.org -u alice:sesame) ]]; do sleep 0.2; done
echo "$(ask shop.example.org) $(ask consul.example.org) $(ask consul.example.org -u alice:sesame)"
apply

site/install.sh remove site/hosts/dc1/server1 >/dev/null
ask consul.example.org
[[ $(systemctl show -p MainPID nginx) == "$master" ]] && echo 'nginx has not restarted'
