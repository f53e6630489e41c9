# shellcheck shell=bash source=common.sh
# Consul's CLI and a browser use a site with TLS, ACLs and a password, on a server and on a load balancer. It starts
# with site.yml, and needs chromium, libnss3-tools, and the packages of Node.js that .ci/install adds.
. "${BASH_SOURCE[0]%/*}/common.sh"

hosts=(server1 lb1)
consul=$HOME/consul/$(consul_version)/consul
printf '%s\n' '10.0.0.1 server1.example.org' '10.0.0.11 lb1.example.org' >>/etc/hosts
export CONSUL_CACERT=$HOME/site.pem CONSUL_HTTP_AUTH=alice:sesame CONSUL_HTTP_TOKEN_FILE=$HOME/secrets/management.token

through() { CONSUL_HTTP_ADDR=https://$1.example.org "$consul" "${@:2}"; } # HOST ARGUMENT...

logs_request() { through "$1" members && grep -q /v1/agent/members "$HOME/log"; } # HOST

request() { curl -sS -m 200 --cacert "$HOME/site.pem" --path-as-is "$@"; }

has_status() { [[ $(request -o /dev/null -w '%{http_code}' "${@:2}") == "$1" ]]; } # STATUS OPTION... URL

title 'the team puts its certificate and its passwords on the hosts'
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=site -keyout "$HOME/site.key" \
    -addext 'subjectAltName=DNS:server1.example.org,DNS:lb1.example.org' -out "$HOME/site.pem" 2>/dev/null
for host in "${hosts[@]}"; do
    on "$host" 'cat >/etc/ssl/site.pem' <"$HOME/site.pem"
    on "$host" 'umask 077 && cat >/etc/ssl/site.key' <"$HOME/site.key"
    echo "alice:$(openssl passwd -apr1 sesame)" | on "$host" 'umask 077 && cat >/etc/nginx/consul.htpasswd'
done
prepare
fails "can't read /etc/nginx/consul.htpasswd" apply
fix=$(grep -m 1 -oP 'Run: \K.*' "$output")
for host in "${hosts[@]}"; do on "$host" "$fix"; done

change 'first start'
says https://server1.example.org
token=$(<"$HOME/secrets/management.token")

title 'a blocking query waits for 130 seconds'
queries=()
for host in "${hosts[@]}"; do
    through "$host" kv put "waiting/$host" old >/dev/null
    index=$(through "$host" kv get -detailed "waiting/$host" | awk '$1 == "ModifyIndex" { print $2 }')
    request -u alice:sesame -H @- -w ' %{http_code} %{time_total}' -o /dev/null <<<"X-Consul-Token: $token" \
        "https://$host.example.org/v1/kv/waiting/$host?index=$index&wait=130s" >"$HOME/$host.query" &
    queries+=($!)
done

for host in "${hosts[@]}"; do
    url=https://$host.example.org
    title "keys, a lock and the log through $host"
    through "$host" kv put 'a key/with?signs%' "$host" >/dev/null
    [[ $(through "$host" kv get 'a key/with?signs%') == "$host" ]]
    [[ $(through "$host" lock "locks/$host" echo locked) == locked ]]
    CONSUL_HTTP_ADDR=$url "$consul" monitor -log-level debug >"$HOME/log" &
    eventually logs_request "$host"
    kill $!

    title "$host rejects a wrong password, another caller and a denied path"
    has_status 200 -u alice:sesame "$url/v1/status/leader"
    has_status 401 "$url/v1/status/leader"
    has_status 401 -u alice:wrong "$url/v1/status/leader"
    has_status 403 -u alice:sesame "$url/consulgen/leader"
    address=$(getent hosts "$host.example.org" | cut -d ' ' -f 1)
    on bastion "curl -ksS -u alice:sesame --resolve $host.example.org:443:$address $url/v1/status/leader" >"$output"
    says '403 Forbidden'
    for path in /v1/agent/host //v1//agent/host /v1/agent/%68ost /v1/kv/../agent/host /v1/./agent%2Fhost; do
        request -u alice:sesame -H @- "$url$path" <<<"X-Consul-Token: $token" >"$output"
        says '403 Forbidden'
    done

    title "a write to port 80 of $host arrives"
    CONSUL_HTTP_ADDR=http://$host.example.org "$consul" kv put redirected "$host"
    [[ $(through "$host" kv get redirected) == "$host" ]]
done

title 'the browser logs in, and sees the node'
mkdir -p "$HOME/.pki/nssdb"
certutil -d "sql:$HOME/.pki/nssdb" -N --empty-password
certutil -d "sql:$HOME/.pki/nssdb" -A -n site -t C,, -i "$HOME/site.pem"
for host in "${hosts[@]}"; do
    show_secret colleagues | node "${BASH_SOURCE[0]%/*}/ui.mjs" "https://$host.example.org" "$HOME/ui.png" server1
done

wait "${queries[@]}"
for host in "${hosts[@]}"; do
    read -r status seconds <"$HOME/$host.query" || true
    echo "the blocking query through $host has ended with $status after $seconds s"
    [[ $status == 200 && ${seconds%.*} -ge 130 ]]
done

title 'a snapshot of 2 MB is saved and restored'
for i in {1..6}; do head -c 400000 /dev/urandom | through lb1 kv put "large/$i" - >/dev/null; done
for host in "${hosts[@]}"; do
    through "$host" kv put restored "$host" >/dev/null
    through "$host" snapshot save "$HOME/$host.snap"
    (($(stat -c %s "$HOME/$host.snap") > 2000000))
    through "$host" kv delete restored >/dev/null
    through "$host" snapshot restore "$HOME/$host.snap"
    [[ $(through "$host" kv get restored) == "$host" ]]
done

title "the load balancer's copy of the CA follows a rotation"
old_ca=$(on lb1 'cat /etc/nginx/consul-lb-ca.pem')
for step in --rotate --activate --drop-previous; do
    rotate $step ca
    succeeds deploy
    [[ $(through lb1 kv get restored) == lb1 ]]
done
[[ $(on lb1 'cat /etc/nginx/consul-lb-ca.pem') != *"$old_ca"* ]]

title 'a site that no longer works is drift, and is repaired'
on server1 'systemctl stop nginx'
on lb1 'systemctl stop nginx'
succeeds deploy
for host in "${hosts[@]}"; do [[ $(through "$host" kv get restored) == lb1 ]]; done

title 'nginx rejects an agent with a certificate of another CA'
on lb1 'cp /etc/ssl/site.pem /etc/nginx/consul-lb-ca.pem && systemctl restart nginx'
has_status 502 -u alice:sesame https://lb1.example.org/v1/status/leader
succeeds deploy
has_status 200 -u alice:sesame https://lb1.example.org/v1/status/leader
