# shellcheck shell=bash
# LiveFailureTests runs this script.
{ prepare && apply; } &>~/log || { tail -n 40 ~/log; exit 1; }
url=http://10.0.2.100:8500/v1/kv header=@$HOME/header
echo "X-Consul-Token: $(<~/secrets/management.token)" >~/header
write() {
    i=$((i + 1))
    curl -sf -m 2 -H "$header" -X PUT "$url/w/$i" -d x && echo "w/$i" >>~/acknowledged
}
watch() {
    curl -sf -m 12 -H "$header" -D ~/watched "$url/w/?keys&wait=10s&index=${index:-1}" &&
        index=$(sed -n 's/^X-Consul-Index: \([0-9]*\).*/\1/pI' ~/watched)
}
look_up() { on w1 'dig +short +time=1 +tries=2 @127.0.0.1 web.service.consul | grep -qx 10.0.1.1'; }
as_admin() { # HOST COMMAND
    on "$1" "read -r CONSUL_HTTP_TOKEN; export CONSUL_HTTP_TOKEN; ${*:2}" <~/secrets/management.token
}
wait_for_voters() { # a server that comes back votes after 10 seconds
    for _ in {1..60}; do
        ! as_admin w1 'curl -s -H "X-Consul-Token: $CONSUL_HTTP_TOKEN" \
            127.0.0.1:8500/v1/operator/autopilot/health' | grep -q '"FailureTolerance":1' || return 0
        sleep 1
    done
    return 1
}
count_lost() {
    sort ~/acknowledged >~/sorted # first, because writes go on
    as_admin w1 'consul kv get -keys w/' | sort >~/kept
    echo "lost: $(comm -23 ~/sorted ~/kept | wc -l) of $(wc -l <~/sorted)"
}
keep_closed s{1,2,3}/{8300,8301,8500} w1/{8301,8500}
ask write write
ask watch watch
ask names look_up
sleep 3
