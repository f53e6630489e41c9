# shellcheck shell=bash
# LiveFailureTests runs this script.
: "${header:?}" "${url:?}" # from an earlier script in the same shell
leader=$(leader w1)
fill_disk() {
    ! on "$leader" 'dd if=/dev/zero of=/opt/consul/full bs=64k' || return
    # Consul 1.21 reserves 64 MB for its log, and notices nothing until it has used them.
    head -c 500000 /dev/zero >~/large
    for _ in {1..40}; do
        curl -sf -m 2 -H "$header" -T ~/large "$url/large/[1-5]"
        ! on "$leader" 'journalctl -u consul | grep -q "no space left"' || return 0
    done
    return 1
}
during 'the disk of the leader is full' fill_disk
free_disk() { on "$leader" 'rm /opt/consul/full; systemctl restart consul'; }
during 'it has space again' free_disk
wait_for_voters
as_admin s1 'for _ in {1..9}; do ! consul snapshot save /root/saved.snap || exit 0; done; exit 1'
restore() {
    for host in s1 s2 s3; do on $host 'systemctl stop consul; rm -rf /opt/consul/*'; done
    for host in s1 s2 s3; do on $host 'systemctl start consul'; done
    for _ in {1..60}; do
        ! on s1 'consul acl bootstrap' >~/bootstrap || break
        sleep 1
    done
    sed -n 's/^SecretID: *//p' ~/bootstrap | on s1 'read -r CONSUL_HTTP_TOKEN; export CONSUL_HTTP_TOKEN
        consul snapshot restore /root/saved.snap'
    for host in s1 s2 s3; do
        # There is another election after the restore.
        curl -sf --retry 20 --retry-delay 1 --retry-all-errors -H "$header" -X PUT \
            -d "{\"Node\": \"$host\"}" "${url%kv}catalog/deregister"
    done
}
count_lost
during 'all data is lost and restored' restore
for _ in {1..90}; do
    [[ $(as_admin s1 'consul catalog nodes' | grep -c '^s[123] ') != 3 ]] || break
    sleep 1
done
[[ $(as_admin s1 'consul catalog nodes' | grep -c '^s[123] ') == 3 ]]
