# shellcheck shell=bash
# InstallTests runs this script.
look() { # WHAT
    local process files='other files'
    process=$(process)
    ! diff -r /etc/consul.d before >/dev/null || files='old files'
    echo "$1: $(systemctl is-active consul), $files," \
        "$( ((process == pid)) && echo same || echo new) process"
    pid=$process
}
mkdir -p secrets/rootfs/etc/consul.d/tls
cd secrets/rootfs/etc/consul.d/tls || exit
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 \
    -subj /CN=server.dc1.consul \
    -addext subjectAltName=DNS:server.dc1.consul,DNS:localhost,IP:127.0.0.1 -keyout agent-key.pem \
    -out agent.pem 2>/dev/null
cp agent.pem ca.pem
cd /root || exit
for bundle in good quiet unreachable; do cp -r secrets/rootfs "$bundle/hosts/dc1/server1"; done

install unreachable >said
grep -m 1 ^server1: said | grep -o -e 'consul did not start' -e 'cannot assign requested address' | uniq
tail -n 1 said | grep -o 'the old files are back'
# The agent's data stays, and so does the note that a retry is no takeover.
echo "tables: $(nft list tables | wc -l)," \
    "files: $(find /etc/consul.d /var/lib/consulgen /etc/nftables.d -type f ! -name '*.attempt' 2>/dev/null | wc -l)"

install good | tail -n 1
until consul kv put kept yes >/dev/null 2>&1; do sleep 0.2; done
cp -a /etc/consul.d before
pid=$(process)
install unreachable --restart | grep -o 'the old files are back'
look 'wrong address'
openssl ecparam -name prime256v1 -genkey -noout \
    -out good/hosts/dc1/server1/rootfs/etc/consul.d/tls/agent-key.pem 2>/dev/null
install good | grep -o -e 'Failed reloading tls configuration' -e 'the old files are back'
look 'wrong key'
install quiet | tail -n 1
install quiet --restart | tail -n 1
look 'in the end'
# install.sh doesn't wait for a leader, and an election can take longer than Consul holds a request.
for _ in {1..10}; do consul operator raft list-peers &>/dev/null && break; sleep 1; done
consul kv get kept
