# shellcheck shell=bash
# ReaderTests runs this script.
ip link set lo up
echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind
[[ ! -e /proc/sys/net/ipv6 ]] || echo 1 >/proc/sys/net/ipv6/ip_nonlocal_bind
echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
for file; do
    printf 'load_module %s;\npid %s.pid;\nevents {}\nstream { include "%s"; }\n' \
        /usr/lib/nginx/modules/ngx_stream_module.so \
        "$file" "$file" >"$file.all"
    nginx -t -q -p "${file%/*}" -c "$file.all" -e stderr 2>&1 | grep -v 'host not found' |
        sed "s,^,$file: ,"
done
