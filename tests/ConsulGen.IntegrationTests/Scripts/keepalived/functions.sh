# shellcheck shell=bash
# KeepalivedConsumerTests runs this script, and sets STREAM_MODULE.
: "${scratch:?}" # from an earlier script in the same shell
module="load_module $STREAM_MODULE; master_process off; daemon off; error_log stderr; events {}"
balance() { # MACHINE ADDRESS
    local root=$scratch/$1
    machine "$1" "$2"
    sed -i "s,\"/etc/nginx/,\"$root/etc/nginx/," "$root"/etc/nginx/modules-enabled/*
    echo "$module pid $root/pid; include $root/etc/nginx/modules-enabled/*.conf;" >"$root"/nginx.conf
    # keepalived runs no script from a folder where others may write.
    on "$1" unshare --mount bash -c '
        cd "$0"
        mount --bind usr/local/sbin /usr/local/sbin
        mount --bind etc/keepalived /etc/keepalived
        mount -t tmpfs none /run
        sysctl -q -p etc/sysctl.d/*
        nginx -c "$0/nginx.conf" -e stderr &
        /usr/local/sbin/consul-vip prepare &&
            exec keepalived --dont-fork --log-console -f /etc/keepalived/consul/keepalived.conf' \
        "$root" >"$root"/log 2>&1 &
}
