# shellcheck shell=bash
# LiveFailureTests runs this script.
during 'the leader restarts' on "$(leader w1)" 'systemctl restart consul'
leader=$(leader w1)
during 'the leader loses its power' crash "$leader"
during 'it comes back' start "$leader"
wait_for_voters
during 'a load balancer loses its power' crash lb1
during 'it comes back' start lb1
leader=$(leader w1)
lose_both() { crash "$leader"; crash lb1; }
during 'the leader and a load balancer lose their power' lose_both
start_both() { boot "$leader"; boot lb1; wait_for "$leader"; wait_for lb1; }
during 'both come back' start_both
count_lost
