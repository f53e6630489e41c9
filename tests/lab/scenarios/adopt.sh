# shellcheck shell=bash source=adopt-common.sh
# A cluster that a team has built by hand, with each kind of object, and a program that uses it all the time.
# ConsulGen takes over its objects through a proxy, and then its hosts. Start it with take-over.yml.
. "${BASH_SOURCE[0]%/*}/adopt-common.sh"
hosts=(server1 server2 server3 web1)

build_by_hand 3 "${hosts[@]}"
app_token=$(handmade create)
handmade dump >"$HOME/objects"
for host in server2 web1; do
    CONSUL_HTTP_TOKEN=$app_token "$scenarios/../handmade.py" "http://$host:8500" use >"$HOME/use.$host" &
done

title 'a proxy that requires a password and a client certificate, with its own CA'
cd "$HOME/pki"
"$consul" tls ca create >/dev/null
for kind in server cli; do "$consul" tls cert create -$kind >/dev/null; done
echo "team:$(openssl passwd -apr1 sesame)" >passwords
cat >nginx.conf <<END
user root; pid $PWD/nginx.pid; error_log $PWD/errors; events {}
http { access_log off; client_body_temp_path $PWD; proxy_temp_path $PWD; server {
    listen 127.0.0.1:8443 ssl;
    ssl_certificate dc1-server-consul-0.pem; ssl_certificate_key dc1-server-consul-0-key.pem;
    ssl_client_certificate consul-agent-ca.pem; ssl_verify_client on;
    location /consul/ { auth_basic consul; auth_basic_user_file passwords; proxy_pass $url/; }
} }
END
nginx -e "$PWD/errors" -c "$PWD/nginx.conf"
export CONSUL_HTTP_ADDR=https://127.0.0.1:8443/consul CONSUL_HTTP_AUTH=team:sesame
export CONSUL_CLIENT_CERT=$PWD/dc1-cli-consul-0.pem CONSUL_CLIENT_KEY=$PWD/dc1-cli-consul-0-key.pem
export CONSUL_CACERT=$PWD/consul-agent-ca.pem CONSUL_TLS_SERVER_NAME=server.dc1.consul

title 'import --api'
cd "$HOME/team"
succeeds consulgen import --api --kv app/ --kv vault/ -o prod.yml
says 'role identity' 'key app/leader' 'belong to Vault'
[[ $(consul_version) == 1.7.* ]] || grep -q auth_methods prod.yml
[[ ! $(grep -r -e hunter2 -e "$app_token" -e "$CONSUL_HTTP_TOKEN" . "$output" || true) ]]
CONSUL_HTTP_AUTH='' fails 'set CONSUL_HTTP_AUTH' consulgen apply prod.yml --check
CONSUL_CLIENT_CERT='' fails 'set CONSUL_CLIENT_CERT' consulgen apply prod.yml --check
CONSUL_CACERT='' fails 'has no valid certificate' consulgen apply prod.yml --check
fails --adopt consulgen apply prod.yml --yes
succeeds answer y consulgen apply prod.yml
never_says overwritten
succeeds consulgen apply prod.yml --check
handmade dump | diff "$HOME/objects" -
! grep error "$HOME"/use.* || false

# shellcheck source=adopt-objects.sh
. "$scenarios/adopt-objects.sh"
revise 's|^  app/database: \(.*\)|  app/database: { value: \1, once: true }|'
succeeds apply --yes
request kv/app/database -X PUT -o /dev/null -d changed-by-the-application
handmade dump >"$HOME/objects"

title 'import --hosts, into the same inventory'
sed -i "s/^bastion .*/& ansible_ssh_common_args=''/" ../hosts.ini # a host without Consul
mkdir "$HOME/tmp" && TMPDIR=$HOME/tmp CONSUL_HTTP_TOKEN='' CONSUL_HTTP_ADDR='' \
    succeeds consulgen import --hosts ../hosts.ini --kv app/ -o prod.yml --force </dev/null
says 'Left out key app/empty. Reason: the old inventory has only other keys'
grep -q 'app/database: .*once: true' prod.yml
[[ ! $(grep -rlF -e "$key" -e "$CONSUL_HTTP_TOKEN" "$HOME/tmp" prod* "$output" || true) ]]
fails 'Nothing was deployed' consulgen status prod.yml </dev/null
fails '--accept unknown-inventory' consulgen apply prod.yml --yes </dev/null
succeeds answer y consulgen apply prod.yml
says 'This takes over the running agents of dc1'
succeeds consulgen apply prod.yml --check </dev/null
handmade dump | diff "$HOME/objects" -

title 'no request was denied, and no write is lost'
jobs -p | xargs kill
! grep 'error 403' "$HOME"/use.* || false
"$consul" kv get -http-addr $url -ca-file '' -keys billing/ | sort >"$HOME/stored"
[[ ! $(grep -hv error "$HOME"/use.* | sort -u | comm -23 - "$HOME/stored") ]]
echo "$(grep -hvc error "$HOME"/use.* | paste -sd +) writes, and $(grep -hc error "$HOME"/use.* | paste -sd +) errors"

title 'one more policy changes no agent, and new tokens for agents are blocked'
sed -i 's/^  policies:/&\n    more: { operator: read }/' prod.yml
before=$(processes "${hosts[@]}")
succeeds consulgen apply prod.yml --yes </dev/null
says 'created policy more'
never_says 'ed token|eload'
[[ $(processes "${hosts[@]}") == "$before" ]]
sed -i 's/^acl:/&\n  enabled: true/' prod.yml
fails 'agent-tokens-replaced' consulgen apply prod.yml --yes </dev/null
says 'Agents lose all rights except to register' 'other rights'

title 'a token that has registered a service stays'
sed -i '/^  enabled: true$/d' prod.yml
sed -i 's/^acl:/&\n  api_tokens: { job: { policies: [agents] } }/' prod.yml
succeeds consulgen apply prod.yml --yes </dev/null
register() { "$consul" services register -http-addr http://web1:8500 -token "$1" -name job -id job-1; } # TOKEN
register "$(consulgen secrets prod.yml --show job)"
succeeds consulgen secrets prod.yml --rotate job
succeeds consulgen apply prod.yml --yes </dev/null
succeeds consulgen secrets prod.yml --drop-previous job
fails 'was used to register job-1 on web1' consulgen apply prod.yml --yes </dev/null
register "$(consulgen secrets prod.yml --show job)"
succeeds consulgen apply prod.yml --yes </dev/null
says 'deleted token job'
title 'done'
