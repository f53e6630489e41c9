# shellcheck shell=bash source=pools-common.sh
# For pools-proxy.yml: no ACLs, servers behind nginx with its own certificate, and two pools with the cloud's names.
. "${BASH_SOURCE[0]%/*}/pools-common.sh"

start_client() { # POOL N: cN at 10.0.1.N, with the name that AWS would give it
    echo "{\"node_name\": \"ip-10-0-1-$2\"}" >"$LAB/image-$1/etc/facts.json"
    boot_from "$1" "c$2" "10.0.1.$2"
}

# A machine counts once its agent has written its node meta.
has_two_api_machines() { succeeds launch status && grep -E 'pool api +2 machines, 0 with old files' "$output"; }

title 'nginx in front of the servers'
openssl req -x509 -newkey rsa:2048 -nodes -keyout proxy-key.pem -out proxy.pem -days 365 -subj /CN=proxy \
    -addext subjectAltName=IP:10.255.255.254 2>/dev/null
cat >nginx.conf <<END
pid $HOME/nginx.pid;
events {}
http {
    access_log off;
    upstream consul { server 10.0.0.1:8500; server 10.0.0.2:8500; server 10.0.0.3:8500; }
    server {
        listen 10.255.255.254:8443 ssl;
        ssl_certificate $HOME/proxy.pem;
        ssl_certificate_key $HOME/proxy-key.pem;
        location / { proxy_pass http://consul; }
    }
}
END
nginx -c "$HOME/nginx.conf" -e "$HOME/nginx.log"

title 'the servers are deployed through it'
for pool in servers api search; do build_image "$pool"; done
publish_servers 10.0.0.{1,2,3}
start_servers 1 2 3
fails 'certificate' launch apply --yes --new-cluster
export CONSUL_CACERT=$HOME/proxy.pem
apply --new-cluster
curl -fsS http://10.0.0.1:8500/v1/config/service-defaults/web | grep -q '"Protocol":"http"'
back_up s1 s2 s3

title 'status tells two pools with the same prefix apart'
start_client api 1
start_client api 2
await_ready c1 c2
fails 'No machine of search has joined' launch status
start_client search 3
await_ready c3
eventually has_two_api_machines
grep -E 'pool search +1 machine, 0 with old files' "$output"

title 'audit notices the proxy, and finds the catalog true'
CONSUL_HTTP_ADDR=https://10.255.255.254:8443 fails 'leads to several agents' consulgen audit
never_says '^(error|warning) +(agent-never-synced|catalog-outdated|unchecked-services|follower-lags)'

title 'their machines retire'
on c1 consul-retire
on c3 consul-retire
eventually fails 'No machine of search has joined' launch status
grep -E 'pool api +1 machine' "$output"
title 'done'
