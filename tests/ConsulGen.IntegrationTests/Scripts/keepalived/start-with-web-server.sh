# shellcheck shell=bash
# KeepalivedConsumerTests runs this script.
: "${scratch:?}" "${module:?}" # from an earlier script in the same shell
machine web1 10.20.1.1
machine client 10.20.9.9
answer="return 'HTTP/1.0 200 OK\r\n\r\n\"\$remote_addr:1\"';"
echo "$module pid $scratch/web1/pid; stream { server { listen 8500; $answer } }" \
    >"$scratch"/web1/nginx.conf
on web1 nginx -c "$scratch/web1/nginx.conf" -e stderr >"$scratch"/web1/log 2>&1 &
ask() { exec 3<>/dev/tcp/10.20.2.100/8500 && printf 'GET / HTTP/1.0\r\n\r\n' >&3 && tail -n 1 <&3; }
export -f ask
comes_through() { until [[ $(on client timeout 5 bash -c ask 2>/dev/null) == "\"$1:1\"" ]]; do
    sleep 0.2; done; }
balance lb1 10.20.2.1
balance lb2 10.20.2.2
