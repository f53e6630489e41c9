# shellcheck shell=bash
# InstallTests runs this script.
upgrade() { # VERSION
    rm /opt/consul-bin
    printf '%s\n' '#!/bin/bash' "[[ \$1 != agent ]] || { echo '==> cannot load data'; exit 1; }" \
        "echo Consul v$1" >/opt/consul-bin
    chmod 755 /opt/consul-bin
    "$1/install.sh" apply --restart "$1/hosts/dc1/server1" 2>&1 >/dev/null | sed -n '1p; $p'
    cp --remove-destination /usr/local/bin/consul /opt/consul-bin
    install old | tail -n 1
}
cp /usr/local/bin/consul /opt/consul-bin
install old >/dev/null
upgrade 1.22.8
upgrade 2.0.4
