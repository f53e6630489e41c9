# shellcheck shell=bash
# The stand-in for Envoy. It needs node on the PATH, and in XDS_CLIENT the directory of xds-client/install.

envoy=1.$(grep -hoP '^envoy=\K\d+' hosts/*/*/install.conf | sort -u).1 # the oldest that this Consul supports

copy_stand_in() { # HOST...
    local host
    for host; do
        on "$host" 'mkdir /opt/envoy && cd /opt/envoy && tar -x' < <(tar -C "$XDS_CLIENT" -c .)
        on "$host" 'install -m 755 /dev/stdin /opt/envoy/node' <"$(command -v node)"
    done
}

install_envoy() { # HOST [VERSION]
    local version=${2:-$envoy}
    on "$1" 'install -m 755 /dev/stdin /usr/local/bin/envoy' <<END
#!/bin/sh
[ "\$1" != --version ] || exec echo 'envoy  version: 0000/$version/Clean/RELEASE/BoringSSL'
ENVOY_VERSION=$version exec /opt/envoy/node /opt/envoy/envoy.js "\$@"
END
}

proxy_of() { on "$1" "systemctl show -p MainPID --value consul-envoy-$2"; } # HOST SERVICE
