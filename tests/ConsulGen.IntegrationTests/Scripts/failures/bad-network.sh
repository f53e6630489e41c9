# shellcheck shell=bash
# LiveFailureTests runs this script.
leader=$(leader w1)
during 'the leader loses its network' unplug "$leader"
during 'it comes back' plug "$leader"
wait_for_voters
leader=$(leader w1)
lose_packets() {
    nsenter --net=/run/netns/"$leader" nft \
        'table ip loss { chain in { type filter hook input priority -10; numgen random mod 5 0 drop; }; }'
}
during 'the leader loses every fifth packet' lose_packets
during 'it gets all packets' nsenter --net=/run/netns/"$leader" nft delete table ip loss
during 'the leader has a slow network' nsenter --net=/run/netns/"$leader" \
    tc qdisc add dev eth0 root tbf rate 512kbit burst 10kb latency 200ms
during 'it is fast again' nsenter --net=/run/netns/"$leader" tc qdisc delete dev eth0 root
during 'the resolver restarts' on w1 'systemctl restart unbound'
during 'the firewall restarts' on "$(leader w1)" 'systemctl restart nftables'
count_lost
