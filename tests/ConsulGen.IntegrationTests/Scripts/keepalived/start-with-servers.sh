# shellcheck shell=bash
# KeepalivedConsumerTests runs this script, and sets SERVERS.
: "${scratch:?}" "${module:?}" # from an earlier script in the same shell
chmod 755 "$scratch"/lb?/usr/local/sbin/consul-vip
machine servers 10.0.0.1
machine client 10.0.9.9
for ((i = 2; i <= SERVERS; i++)); do on servers ip addr add 10.0.0.$i/32 dev eth0; done
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout "$scratch"/key \
    -out "$scratch"/cert 2>/dev/null
answer="ssl_certificate $scratch/cert; ssl_certificate_key $scratch/key;"
answer+=" access_log off; return 200 \$remote_addr;"
echo "$module pid $scratch/servers/pid; http { server { listen 8501 ssl; $answer } }" \
    >"$scratch"/nginx.conf
on servers nginx -c "$scratch"/nginx.conf -e stderr >"$scratch"/servers/log 2>&1 &
balance lb1 10.0.0.11
balance lb2 10.0.0.12
ask() { on client curl -sk -m 4 https://10.0.0.100:8501/; }
comes_through() { for i in {1..200}; do [[ $(ask) != "$1" ]] || return 0; sleep 0.2; done; return 1; }
comes_through 10.0.0.11
