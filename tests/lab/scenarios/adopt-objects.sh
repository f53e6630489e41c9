# shellcheck shell=bash source=common.sh disable=SC2154 # adopt.sh sets url
# The second day, after `import --api` and `apply` of handmade.py's objects. prod.yml is in the current directory.

request() { curl -fsS -H @- "$url/v1/$1" "${@:2}" <<<"X-Consul-Token: $CONSUL_HTTP_TOKEN"; } # PATH [OPTIONS]
field() { python3 -c "import json, sys; print(json.load(sys.stdin)['$1'])"; }                  # NAME
apply() { consulgen apply prod.yml "$@" </dev/null; }
revise() { for expression; do sed -i "$expression" prod.yml; done; }

title 'one more policy changes no token'
request acl/tokens >"$HOME/tokens"
revise 's/^  policies:/&\n    dns: { node_prefix: { "": read } }/'
succeeds apply --yes
says 'created policy dns'
[[ ! -e secrets ]]
request acl/tokens | cmp - "$HOME/tokens"

title 'objects with the same names are adopted at once, and keep their IDs'
for name in a b; do
    request acl/policy -X PUT -o /dev/null -d '{"Name": "'$name'", "Rules": "operator = \"read\""}'
done
request config -X PUT -o /dev/null -d '{"Kind": "service-defaults", "Name": "db", "Protocol": "grpc"}'
id=$(request acl/policy/name/a | field ID)
revise 's/^  policies:/&\n    a: { operator: write }\n    b: { operator: read }/' \
    's/^config_entries:/&\n  - { kind: service-defaults, name: db, protocol: http }/'
fails '--adopt policy:a,policy:b,entry:service-defaults/db' apply --yes
says 'Rules[operator]: "read" -> "write"' 'Protocol: "grpc" -> "http"' 'Nothing was changed'
fails 'entry:service-defaults/db' apply --yes --adopt policy:a,policy:b
succeeds answer y consulgen apply prod.yml
says 'This adopts 3 existing objects. This overwrites 2 of them.' 'Protocol: "grpc" -> "http"'
[[ $(request acl/policy/name/a | field ID) == "$id" ]]
succeeds apply --check

title 'a field that somebody has set by hand'
request config -X PUT -o /dev/null \
    -d '{"Kind": "service-defaults", "Name": "db", "Protocol": "http", "ExternalSNI": "db.example.org"}'
fails '--adopt entry:service-defaults/db' apply --yes
says ExternalSNI
succeeds apply --yes --adopt entry:service-defaults/db
request "acl/role/$(request acl/role/name/team | field ID)" -X PUT -o /dev/null -d '{"Name": "team",
    "Policies": [{"Name": "billing"}, {"Name": "discover"}], "ServiceIdentities": [{"ServiceName": "db"}]}'
fails 'ServiceIdentities' apply --yes
succeeds answer y consulgen apply prod.yml

title 'a policy that a foreign token links to stays'
request acl/token -X PUT -o /dev/null -d '{"Policies": [{"Name": "a"}]}'
revise '/^    [ab]: { operator/d' '/^    dns: { node_prefix/d' \
    '/name: db, protocol/d' '/^  app\/empty/d' '/^  servers:$/,/dns:/d'
fails 'The policy a is still used by the token' answer y consulgen apply prod.yml
says '--accept in-use'
for _ in 1 2; do
    succeeds apply --yes --release policy:a,entry:service-defaults/db,key:app/empty,query:servers \
        --prune policy:b,policy:dns
done
succeeds apply --check
[[ $(request acl/policy/name/a | field Description) == '' ]]
request config/service-defaults/db -o /dev/null
request kv/app/empty -o /dev/null
request query/servers/execute -o /dev/null

title 'a token that may have registered services'
revise 's/^acl:/&\n  api_tokens: { ci: { policies: [register] } }/'
succeeds apply --yes
revise '/api_tokens/d'
fails '--accept unknown-use' apply --yes --prune token:ci
succeeds apply --yes --prune token:ci --accept unknown-use

title 'only keys, with no host, no secrets and few rights'
request acl/policy -X PUT -o /dev/null -d '{"Name": "keys", "Rules": "session_prefix \"\" { policy = \"write\" }\n'\
'key_prefix \"c/\" { policy = \"write\" }\nkey_prefix \"consulgen/keys/\" { policy = \"write\" }"}'
token=$(request acl/token -X PUT -d '{"Policies": [{"Name": "keys"}]}' | field SecretID)
grep -E '^(consulgen|imported|managed|deploy):' prod.yml >keys.yml
printf '%s\n' 'consul: { version: 1.21.4 }' 'acl: true' 'kv: { c/a: b }' 'datacenters: { dc1: {} }' >>keys.yml
CONSUL_HTTP_TOKEN='' fails 'dc1 needs a token' consulgen apply keys.yml --yes
CONSUL_HTTP_TOKEN=$token succeeds consulgen apply keys.yml --yes
[[ $(request 'kv/c/a?raw') == b ]]
CONSUL_HTTP_TOKEN=$token succeeds consulgen apply keys.yml --check
CONSUL_HTTP_TOKEN=$token fails 'The health of dc1 is unknown' consulgen status keys.yml
sed -i 's|c/a: b|&, d/a: b|' keys.yml
CONSUL_HTTP_TOKEN=$token fails 'key "d/a"' consulgen apply keys.yml --yes
