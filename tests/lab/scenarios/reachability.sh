# shellcheck shell=bash source=common.sh
# A deployment names the agents that can't reach each other, although Consul lists them as alive.
. "${BASH_SOURCE[0]%/*}/common.sh"

add_own_rule() { # HOST HOOK RULE
    on "$1" nft -f - <<<"table inet own { chain filter { type filter hook $2 priority 0; $3; }; }"
}

title "the host's own table drops gossip"
edit '/server[23]:/d' '/web2:/d' '/^backup/d'
add_own_rule web1 input 'tcp dport 8301 drop'
fails "server1 can't connect to the gossip port 8301 of web1" deploy
on web1 nft delete table inet own

title 'a second address'
on web1 'ip address add 10.0.1.77/32 dev eth0 && ip route replace default dev eth0 src 10.0.1.77'
fails "web1 can't connect to the gossip port 8301 of server1" deploy
says 'from 10.0.1.77' 'networks'
never_says '8301 of web1'
change 'the printed fix' 's|^  dc1:|&\n    networks: [10.0.0.0/23]|'

title 'no UDP'
add_own_rule web1 output 'udp dport 8301 drop'
fails "1 of 2 members didn't answer" deploy --check
says 'web1 (port 8301)' UDP
never_says 'Remove old gossip keys'
title 'done'
