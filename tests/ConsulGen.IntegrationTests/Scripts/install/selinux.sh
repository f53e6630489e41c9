# shellcheck shell=bash
# InstallTests runs this script.
run() { lb/install.sh "$1" --porcelain lb/hosts/dc1/lb1 2>&1 | grep -E '^(lb1:|manual|problem|summary)'; }
program() { printf '#!/bin/sh\n%s\n' "$2" >"/usr/local/bin/$1" && chmod 755 "/usr/local/bin/$1"; }
mkdir -p /etc/nginx/modules-enabled /var/{log,lib}/nginx
echo 'user root; pid /run/nginx.pid; events {}' >/etc/nginx/nginx.conf
run check | sed 's/ Nothing was changed.*//'
sed -i '1i include /etc/nginx/modules-enabled/*.conf;' /etc/nginx/nginx.conf
run check | sed 's/ Nothing was changed.*//'
echo 'load_module /usr/lib/nginx/modules/ngx_stream_module.so;' >/etc/nginx/modules-enabled/50.conf
if [[ -e /run/nginx.pid ]]; then echo 'A check has left a PID file.'; fi
touch /root/booleans
printf '%s\n' 'other_port_t tcp 80, 8499-8501' 'unreserved_port_t tcp 1024-32767' >/root/ports
program selinuxenabled true
program getenforce 'echo Enforcing'
program restorecon true
program getsebool 'grep "$1" /root/booleans || echo "$1 --> off"'
program setsebool 'echo "$2 --> $3" >>/root/booleans'
program semodule 'if [ $1 = -l ]; then ls /root/modules; else cp "$2" /root/modules; fi'
mkdir /root/modules
run apply
program semanage '[ $2 = -l ] && cat /root/ports || echo "$4 $6 1, $7" >>/root/ports'
run apply
run check
grep -ho '(allow.*)))' /root/modules/* | sed 's/)$//'
