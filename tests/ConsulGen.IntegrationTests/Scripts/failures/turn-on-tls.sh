# shellcheck shell=bash
# LiveFailureTests runs this script.
sed 's/^tls: false/tls: {}/' "$INVENTORY" >~/next
consulgen transition tls "$INVENTORY" ~/next -o ~/phases
cp ~/phases/1-*.yml "$INVENTORY"
consulgen secrets "$INVENTORY" -o ~/secrets # creates the CA
follower=s1
[[ $(leader w1) != s1 ]] || follower=s2
lose_server() { crash $follower && ! deploy && start $follower; }
during 'a server has no power when TLS is turned on' lose_server
during 'the next deployment finishes it' deploy
for host in s1 s2 s3 w1; do on $host 'test -s /etc/consul.d/tls/agent.pem'; done
count_lost
