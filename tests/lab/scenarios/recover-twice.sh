# shellcheck shell=bash source=common.sh
# The survivor of a recovery is lost too, and another server is recovered. When all are back, the later recovery counts.
. "${BASH_SOURCE[0]%/*}/common.sh"

change 'first start'

title 'only server1 survives'
crash server2
crash server3
eventually fails 'add --lost server2,server3' launch recover
succeeds launch recover --lost server2,server3 --yes --accept data-lost
[[ $(api server1 kv/earlier -X PUT -d x) == true ]]

title 'server1 is lost, and server3 comes back'
crash server1
start server3
eventually fails 'add --lost server1,server2' launch recover
succeeds launch recover --lost server1,server2 --yes --accept data-lost
[[ $(api server3 kv/later -X PUT -d x) == true ]]

title 'all come back'
start server1
start server2
eventually has_key server1 earlier

title 'server3 must stay while an unreachable client has fences against the others'
unplug web2
edit 's/server3: { address: 10.0.0.3 }/server4: { address: 10.0.0.4 }/'
fails "can't reach web2, and would remove the last server" deploy --prune server3

title 'the client is back, and the later recovery counts'
plug web2
succeeds launch apply --yes --prune server3
says 'old data of server1, server2 aside'
check_promise
have_keys later server1 server2 server4
