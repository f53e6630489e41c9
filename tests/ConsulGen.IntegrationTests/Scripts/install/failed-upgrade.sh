# shellcheck shell=bash
# InstallTests runs this script.
mkdir /opt/bin
cp /usr/local/bin/consul /opt/bin/consul-1.22.7
install old | tail -n 1
install new --restart
for version in 1.22.8 2.0.4; do
    printf '%s\n' '#!/bin/bash' "echo Consul v$version; [[ \$1 != agent ]]" >/opt/bin/consul-$version
done
install new --restart
chmod 755 /opt/bin/consul-*
install new | tail -n 1
install patch --restart | tail -n 1
readlink /opt/bin/consul
systemctl is-active consul
install new --restart --keep-rollback | tail -n 1
run rollback new | cut -d. -f1-3
readlink /opt/bin/consul
install old --restart | tail -n 1
