# shellcheck shell=bash source=common.sh
# The inventory's own ACL objects and an app's token, in two datacenters. It starts with acl.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"

can_write() { # HOST KEY TOKEN
    on "$1" "curl -fsS -H @- -X PUT 127.0.0.1:8500/v1/kv/$2" <<<"X-Consul-Token: $3" &>/dev/null
}

id_of() { api server1 "acl/$1/name/$2" | grep -oPm 1 '^\{"ID":"\K[^"]+'; }

if grep -q 'version: 1\.7\.' "$INVENTORY"; then has_jwt=''; else has_jwt=1; fi
if [[ $has_jwt ]]; then
    key=$(openssl ecparam -name prime256v1 -genkey | openssl pkey -pubout | sed 's/$/\\\\n/' | tr -d '\n')
    rules='binding_rules: { all: { bind_type: role, bind_name: operators } }'
    config="config: { JWTValidationPubKeys: [\"$key\"] }"
    edit "s|^acl:|&\n  auth_methods: { sso: { max_token_ttl: 1h, $config, $rules } }|"
fi

change 'first start'
says 'Start or restart billing on server2'
eventually can_write server2 billing/a "$(show_secret ci)"
can_write server2 other/a "$(show_secret ci)" && false
on server2 "runuser -u deploy -- sh -ac '. /etc/consul-apps/billing/consul.env; consul kv put billing/b 1'"
on server2 'runuser -u consul -- cat /etc/consul-apps/billing/token' 2>/dev/null && false

change 'second run'
changed_nothing

title 'changes by hand are repaired, some of them only with a confirmation'
api server1 "acl/policy/$(id_of policy billing)" -X DELETE >/dev/null
api server1 "acl/policy/$(id_of policy find)" -X PUT >/dev/null \
    -d '{"Name": "find", "Description": " (consulgen prod)"}'
[[ ! $has_jwt ]] || api server2 acl/auth-method/sso -X DELETE >/dev/null
fails '--adopt policy:billing,policy:find' deploy
succeeds deploy --adopt policy:billing,policy:find,auth-method:sso
says 'created policy billing' 'updated policy find' 'updated role operators' 'updated token dc2.server2.app-billing'

title 'a token is created again with its accessor ID, but another secret'
token=$(api server1 acl/tokens | jq -c '.[] | select(.Description == "ci (consulgen prod)")')
accessor=$(jq -r .AccessorID <<<"$token")
api server1 "acl/token/$accessor" -X DELETE >/dev/null
api server1 acl/token -X PUT -d "$(jq -c '{AccessorID, Description, Policies, Roles}' <<<"$token")" >/dev/null
fails 'The token ci was replaced' apply
says "Its accessor ID is $accessor"
api server1 "acl/token/$accessor" -X DELETE >/dev/null
succeeds apply --adopt token:ci
eventually can_write server2 billing/a "$(show_secret ci)"

title 'a foreign role has our name'
api server1 acl/role -X PUT -d '{"Name": "Readers"}' >/dev/null
edit 's/^  roles:/&\n    readers: { policies: [find] }/' 's/billing\/: write/other\/: write/'
fails '--adopt role:readers' deploy
says 'Nothing was changed'
api server1 "acl/role/$(id_of role Readers)" -X DELETE >/dev/null

title 'a new role, a changed policy and a rotated token'
old=$(show_secret dc2.server2.app-billing) before=$(processes server2)
rotate --rotate app-billing
succeeds deploy
says 'created role readers' 'updated policy billing' 'restart billing on server2'
never_says reloaded
eventually can_write server2 other/a "$old"
eventually can_write server2 other/a "$(show_secret dc2.server2.app-billing)"
[[ $(processes server2) == "$before" ]]

title 'deletions'
rotate --drop-previous app-billing
cp "$INVENTORY" "$HOME/old.yml"
edit '/operators\|anonymous\|billing\|api_tokens/d'
prune=$(consulgen plan "$HOME/old.yml" "$INVENTORY" | grep -oP -- "--prune '?\K[^' ]+")
succeeds deploy --prune "$prune"
says 'deleted role operators' 'deleted policy billing'
can_write server1 other/a "$old" && false
on server2 '[[ ! -e /etc/consul-apps ]]'

title '1,000 tokens'
time_run() {
    local start=$EPOCHREALTIME
    succeeds apply && changed_nothing && echo "$EPOCHREALTIME - $start"
}
few=$(time_run)
edit "s/^acl:/&\n  api_tokens:$(printf '\\n    t%s: { policies: [find] }' {1..1000})/"
prepare
succeeds apply
many=$(time_run)
awk "BEGIN { print \"nothing to do: \" $few \" s, and with 1,000 tokens \" $many \" s\"; exit $many > 2 * ($few) }"
