# shellcheck shell=bash source=common.sh
# Changes that add, move or switch instances. If the plan calls one safe, no declared user is ever without an answer.
# It starts with switches.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"
answers=$HOME/answers

all_checks_pass() { [[ $(api web1 health/state/critical | jq -c 'map(select(.Node != "web1"))') == '[]' ]]; }

print_verdict() { consulgen plan "$HOME/deployed.yml" "$INVENTORY" >"$output" && head -n 1 "$output"; }

deploy_and_ask() { # leaves the answers of this deployment, until all new checks have passed, in $answers
    : >"$answers"
    follow_plan
    eventually all_checks_pass
    kill -0 "$asker"
    uniq -c "$answers"
}

safe_change() { # TITLE EXPRESSION...
    title "$1"
    edit "${@:2}"
    [[ $(print_verdict) == Safe* ]]
    deploy_and_ask
    [[ $(sort -u "$answers") == 'all answered' ]]
}

pay_host() { # NUMBER VERSION
    echo "        pay$1: { address: 10.0.2.$1, traits: [pay], services: { pay: { meta: { version: $2 } } } }"
}

change 'first start'
cp "$INVENTORY" "$HOME/deployed.yml"
eventually all_checks_pass
on web1 'python3 - pay cache.service.consul main.db.service.consul orders.query.consul' \
    <"${BASH_SOURCE[0]%/*}/../lookups.py" >>"$answers" &
asker=$!

safe_change 'a second instance' "/ pay1:/a\\$(pay_host 2 v1)"
safe_change 'a new host replaces the only instance' 's/cache1: { address: 10.0.4.1/cache2: { address: 10.0.4.2/'
safe_change 'a new host replaces the only one with a tag' 's/db1: { address: 10.0.3.1/db3: { address: 10.0.3.3/'
safe_change 'a host with the next version' "/ pay2:/a\\$(pay_host 3 v2)" '/ pay1:/d'
safe_change 'the default subset switches, and the old host goes' 's/default_subset: v1/default_subset: v2/' '/ pay2:/d'
safe_change 'the subset selects two versions' 's/== v2 }/== v2 or Service.Meta.version == v3 }/'
safe_change 'the only instance gets the next version' '/ pay3:/s/v2/v3/'
safe_change 'the default subset follows' 's/default_subset: v2/default_subset: v3/' 's/ or Service.Meta.version == v3//'
safe_change 'a second host gets the tag' '/ db2:/s/ }$/, services: { db: { tags: [main, rw] } } }/' \
    '/ db3:/s/\[main\]/[main, rw]/'
safe_change 'the query switches, and the first host loses its tags' '/ orders:/s/main/rw/' '/ db3:/s/main, rw//'

title 'the plan warns about a switch to a host that comes later, and the gap is real'
edit 's/default_subset: v3/default_subset: v1/' "/ pay3:/a\\$(pay_host 4 v1)"
[[ $(print_verdict) == Warning* ]]
says lookup-interrupted
deploy_and_ask
grep -q 'nothing for pay' "$answers"

title 'the plan warns about the restart of an only instance, and the gap is real'
edit '/ cache2:/s/ }$/, agent: { log_json: true } }/'
[[ $(print_verdict) == Warning* ]]
says only-instance-restarts
deploy_and_ask
grep -q 'nothing for cache' "$answers"
kill "$asker"
title 'done'
