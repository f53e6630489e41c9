# shellcheck shell=bash source=common.sh
# With identities.yml. A service always has an instance while all its hosts are renamed, and then renumbered.
. "${BASH_SOURCE[0]%/*}/common.sh"

count_instances() {
    on server1 dig +short +time=2 +tries=2 @127.0.0.1 -p 8600 search.service.consul | grep -c '^10\.' || :
}

has_two_instances() { [[ $(count_instances) == 2 ]]; }

change_while_asking() { # TITLE [SED EXPRESSION...]
    local asker
    while :; do
        count_instances
        sleep 0.3
    done >"$HOME/answers" &
    asker=$!
    change "$@" -- --prune-all
    eventually has_two_instances
    kill "$asker"
    echo "$(wc -l <"$HOME/answers") lookups, of which $(grep -cx 0 "$HOME/answers" || :) had no instance"
    # The look-ups have seen a replacement, and no gap.
    grep -qx 1 "$HOME/answers"
    [[ $(sort -n "$HOME/answers" | head -n 1) != 0 ]]
}

change 'first start'
eventually has_two_instances

change_while_asking 'rename both hosts' 's/search\([12]\):/index\1:/'
says 'search1: removed' 'search2: removed'

change_while_asking 'renumber both hosts' 's/10\.0\.1\./10.0.2./'
[[ $(on server1 dig +short @127.0.0.1 -p 8600 search.service.consul | sort | xargs) == '10.0.2.1 10.0.2.2' ]]
