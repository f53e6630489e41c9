# shellcheck shell=bash source=common.sh
# What the scenarios for a lost primary datacenter share. They start with primary.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
exec </dev/null

put() { api "$1" "$2" -X PUT -d "$3"; } # HOST PATH BODY

create() { # HOST KIND BODY: writes an ACL object twice, because a secondary can miss a write for minutes
    local object
    object=$(put "$1" "acl/$2" "$3")
    sleep 2
    put "$1" "acl/$2/$(jq -r '.AccessorID // .ID' <<<"$object")" "$object"
}

list_hand_made() { # HOST: with their IDs and content
    api "$1" acl/policies | jq -cS '.[] | select(.Name | startswith("foreign")) | [.ID, .Name, .Hash]'
    api "$1" acl/roles | jq -cS '.[] | [.ID, .Name, .Policies]'
    api "$1" acl/tokens | jq -cS '.[] | select(.Description == "foreign") | [.AccessorID, .Roles]'
    api "$1" config/service-defaults/foreign | jq -cS 'del(.CreateIndex, .ModifyIndex)'
    api "$1" config/service-intentions/foreign | jq -cS '.Sources'
}

has_hand_made() { diff "$HOME/hand-made" <(list_hand_made "$1"); } # HOST

count_management_tokens() { # HOST
    api "$1" acl/tokens | jq '[.[] | select(.Policies[]?.Name == "global-management")] | length'
}

save_certificate() { # HOST NAME
    api "$1" "agent/connect/ca/leaf/$2" | jq -er .CertPEM >"$HOME/certificates/$2.pem"
}

write_as() { # TOKEN: like a program in dc2
    on bweb 'curl -sS -m 20 -o /dev/null -w "%{http_code}\n" -H @- -X PUT -d x 127.0.0.1:8500/v1/kv/app/x' \
        <<<"X-Consul-Token: $1"
}

start_cluster() { # with objects and certificates that ConsulGen didn't make, and programs that use them
    local host global_token local_token
    title 'the first start'
    prepare
    succeeds launch apply --yes --new-cluster
    create a1 policy '{"Name": "foreign", "Rules": "key_prefix \"app/\" { policy = \"write\" }"}' >/dev/null
    create a1 role '{"Name": "foreign", "Policies": [{"Name": "foreign"}]}' >/dev/null
    global_token=$(create a1 token '{"Description": "foreign", "Roles": [{"Name": "foreign"}]}' | jq -r .SecretID)
    put a1 config '{"Kind": "service-defaults", "Name": "foreign", "Protocol": "grpc"}' >/dev/null
    put a1 config '{"Kind": "service-intentions", "Name": "foreign",
        "Sources": [{"Name": "web", "Action": "allow"}]}' >/dev/null
    put a1 kv/only-in-dc1 x >/dev/null
    list_hand_made a1 >"$HOME/hand-made"
    [[ $(wc -l <"$HOME/hand-made") == 5 ]]
    eventually has_hand_made b1
    eventually has_hand_made c1
    local_token=$(put b1 acl/token '{"Description": "foreign, local", "Local": true, "Roles": [{"Name": "foreign"}]}' |
        jq -r .SecretID)
    mkdir "$HOME/certificates"
    for host in a1 b1 c1; do save_certificate "$host" "old-$host"; done
    while sleep 1; do
        write_as "$global_token" || true
        write_as "$local_token" || true
    done &>"$HOME/answers" &
}

kill_at() { # TEXT SECONDS OPTION OF launch...: kills the run that long after such a step has begun
    local pid
    : >"$output"
    launch "${@:3}" &>"$output" &
    pid=$!
    until grep -q "^$1" "$output"; do
        kill -0 $pid
        sleep 0.2
    done
    sleep "$2"
    title "killed after: $(tail -n 1 "$output")"
    pkill -KILL -f 'ansible-playbook|consulgen(.dll)? apply'
    wait $pid || true
}

check_federation() { # PRIMARY OTHER...: a server of each datacenter
    local host file
    for host; do
        has_hand_made "$host"
        save_certificate "$host" "new-$host-$SECONDS"
    done
    for host; do
        api "$host" connect/ca/roots | jq -r '.Roots[].RootCert' >"$HOME/roots.pem"
        for file in "$HOME"/certificates/*.pem; do
            openssl verify -CAfile "$HOME/roots.pem" -untrusted "$file" "$file" >/dev/null
        done
    done
    [[ $(api "$1" 'kv/app/color?raw') == blue ]]
    [[ $(count_management_tokens "$1") == 1 ]]
    on "$1" 'curl -s -X PUT 127.0.0.1:8500/v1/acl/bootstrap' | grep -q 'no longer allowed'
    on "$1" '! ls /etc/consul.d/{zz-temporary,initial-management}.json' 2>/dev/null
    create "$1" policy "{\"Name\": \"after-$SECONDS\"}" | jq -r .ID >"$HOME/policy"
    for host; do
        eventually api "$host" "acl/policy/$(<"$HOME/policy")"
    done
    api "$1" "acl/policy/$(<"$HOME/policy")" -X DELETE >/dev/null
    echo "The programs in dc2 got these answers: $(sort "$HOME/answers" | uniq -c | xargs)"
    if grep -q 403 "$HOME/answers"; then false; fi
    [[ $(tail -n 2 "$HOME/answers" | xargs) == '200 200' ]]
    succeeds launch status
    succeeds launch apply --check
}
