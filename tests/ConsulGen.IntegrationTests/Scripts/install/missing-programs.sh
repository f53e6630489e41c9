# shellcheck shell=bash
# InstallTests runs this script.
# Every word of the script that is a program here. Only those can be found, except the hidden one.
mkdir all # Only the backup uses gzip.
for word in gzip $(grep -v '^ *#' old/install.sh | grep -oE '[a-z][a-z0-9-]+' | sort -u); do
    ! path=$(type -P "$word") || ln -s "$path" all
done
sed -i 's|PATH="$PATH:[^"]*"||' {old,new}/install.sh
state() { find /etc /opt /var/lib/consulgen -printf '%p %C@\n' 2>&1 | sort; }
only() { PATH=/root/all /bin/bash "$2/install.sh" "$1" "${@:3}" "$2/hosts/dc1/server1" 2>&1; }
optional=()
for path in all/*; do
    name=${path#all/} before=$(state)
    mv "$path" hidden
    if [[ $(only check old --porcelain) != *"lacks $name. Install the package "* ]]; then
        optional+=("$path")
    elif [[ $(only apply old) != "server1: lacks $name. "* || $(state) != "$before" ]]; then
        echo "wrong without $name: $(only apply old) $(diff <(echo "$before") <(state))"
    else
        echo "$name" >>required
    fi
    mv hidden "$path"
done
grep -cxE 'flock|getent|groupadd|ip|nft|ss|tar|diff' required
rm "${optional[@]}"
only apply old | tail -n 1
only check new --diff | grep -e '^[+]log' -e 'not found'
only apply new --keep-rollback | tail -n 1
only rollback new
only remove old | grep -v 'its data is in'
