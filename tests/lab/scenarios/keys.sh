# shellcheck shell=bash source=common.sh
# Keys and prepared queries in two datacenters. It starts with keys.yml.
. "${BASH_SOURCE[0]%/*}/common.sh"

resolves_to() { [[ $(on near 'dig +short -p 8600 @127.0.0.1 db.query.consul') == "$1" ]]; }

put() { api "$1" "kv/$2" -X PUT -d "$3" >/dev/null; } # HOST KEY VALUE

time_run() { # prints milliseconds
    local start
    start=$(date +%s%N)
    succeeds apply && changed_nothing || return
    echo $((($(date +%s%N) - start) / 1000000))
}

change 'first start'
[[ $(api far 'kv/app/far?raw') == yes ]]
fails 404 api near kv/app/far
few=$(time_run)

title 'the query answers, and fails over'
eventually resolves_to 10.0.0.1
on near systemctl stop services
eventually resolves_to 10.2.0.1
on near systemctl start services

title 'changes by hand are overwritten only with a confirmation'
put far app/database 'by hand'
put near app/counter 2
api near kv/app/empty -X DELETE >/dev/null
query=$(api far query | grep -oP '"ID":"\K[^"]+')
api far "query/$query" -X PUT -d '{"Name": "DB", "Service": {"Service": "other"}}'
fails '--adopt key:app/database,query:db' launch apply --yes
succeeds launch apply --yes --adopt key:app/database,query:db
says 'dc2: saved a snapshot' 'dc2: updated key app/database' 'dc1: created key app/empty' 'dc2: updated query db'
check_promise
[[ $(api near 'kv/app/counter?raw') == 2 ]]

title 'keys of others'
put near app/same same && put near app/other theirs && put near app/database2 theirs
head -c 390000 /dev/zero | tr '\0' x >"$HOME/large.txt"
edit 's|^kv:|&\n  app/same: same\n  app/other: ours\n  app/large: { file: large.txt }|' 's/only_passing: true, //'
fails '--adopt key:app/other,key:app/same' launch apply --yes
succeeds answer y bash -c 'launch apply'
says 'exists already'
cat "$output"
check_promise

title 'a locked key'
session=$(api near session/create -X PUT | grep -oP '"ID":"\K[^"]+')
put near "app/same?acquire=$session" holder
fails 'A session has locked app/same' launch apply --yes
put near "app/same?release=$session" same

title 'keys and the query are deleted'
edit '/^  app\/\(database\|counter\|large\):/d' '/^prepared_queries:/,+1d'
fails 'key:app/database' launch apply --yes
for _ in 1 2; do succeeds launch apply --yes --prune key:app/database,key:app/large,query:db; done
check_promise
[[ $(api near 'kv/app/?keys') == '["app/counter","app/database2","app/empty","app/other","app/same"]' ]]

title '5,000 keys'
seq -f '  many/%g: value' 5000 | sed -i '/^kv:/r /dev/stdin' "$INVENTORY"
succeeds deploy
echo "a run without a change takes $few ms with few keys, and $(time_run) ms with 5,000 in each datacenter"
