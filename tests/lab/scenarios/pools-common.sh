# shellcheck shell=bash source=common.sh
# A small cloud for pools: images, machines without SSH, a DNS name for the servers, and a secret store.
. "${BASH_SOURCE[0]%/*}/common.sh"
exec </dev/null
cd
bundle=$HOME/bundles/prod store=$HOME/store
mkdir "$store"

python3 - "$store" <<'END' &>"$HOME/store.log" &
import http.server, os, sys

class Store(http.server.SimpleHTTPRequestHandler):
    def do_PUT(self):
        with open(os.path.basename(self.path), "wb") as file:
            file.write(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(204)
        self.end_headers()

os.chdir(sys.argv[1])
http.server.ThreadingHTTPServer(("10.255.255.254", 8098), Store).serve_forever()
END

store_secrets() { # POOL...
    local pool
    for pool; do
        consulgen secrets "$INVENTORY" -o secrets --show "pools/dc1/$pool" >"$store/new" && mv "$store/"{new,"$pool"}
    done
}

build_image() { # POOL: as Packer does, on a machine that then shuts down
    local builder=builder$((++builders)) version
    consulgen build "$INVENTORY" -o bundles --quiet
    version=$(sed -n 's/^version=//p' "$bundle/pools/dc1/$1/install.conf")
    add_host "$builder" "10.254.0.$builders"
    on "$builder" "install -m 755 /dev/stdin /usr/local/bin/consul-$version" <"consul/$version/consul"
    tar -c -C "$bundle" install.sh -C "pools/dc1/$1" . |
        succeeds on "$builder" 'mkdir /run/files && tar -x -C /run/files && bash /run/files/install.sh apply'
    on "$builder" '! pgrep -x consul'
    stop "$builder"
    prepare_disk "$LAB/$builder"
    rm -rf "$LAB/image-$1"
    mv "$LAB/$builder" "$LAB/image-$1"
}

prepare_disk() { # DIRECTORY: no SSH, a web server, and a resolver without the internet
    rm "$1/etc/systemd/system/multi-user.target.wants/ssh.service"
    sed -i 's/server { /&listen 80; /' "$1/etc/services.nginx"
    ln -s ../services.service "$1/etc/systemd/system/multi-user.target.wants"
    ln -s /dev/null "$1/etc/systemd/system/unbound-resolvconf.service"
}

publish_servers() { # ADDRESS...: the name that retry_join and deploy.api use
    local hosts
    hosts=$(grep -v ' consul-servers$' /etc/hosts)
    printf '%s\n' "$hosts" "${@/%/ consul-servers}" >/etc/hosts
}

boot_from() { # IMAGE NAME ADDRESS. The name is only the lab's.
    cp /etc/hosts "$LAB/image-$1/etc/hosts"
    LAB_DISK=$LAB/image-$1 add_machine "$2" "$3" || return
}

await_boot() { # MACHINE
    until [[ $(<"/proc/$(<"$LAB/run/$1.pid")/comm") == systemd ]]; do sleep 0.1; done
}

await_ready() { # MACHINE...
    local name
    for name; do
        await_boot "$name"
        on "$name" 'consul-ready --wait 150' || { on "$name" 'journalctl -n 60 --no-pager' && return 1; }
    done
}

delete() { # MACHINE...: without a shutdown
    local name
    for name; do
        crash "$name" 2>/dev/null || :
        rm -rf "${LAB:?}/$name"
    done
}

node_of() { on "$1" "sed -n 's/^node_name *= \"\(.*\)\"/\1/p' /etc/consul.d/consul.hcl"; } # MACHINE

apply() { succeeds launch apply --yes "$@"; }

start_servers() { # N...: sN at 10.0.0.N
    local number
    for number; do boot_from servers "s$number" "10.0.0.$number"; done
    await_ready "${@/#/s}"
}

back_up() { for name; do on "$name" 'systemctl start consul-backup'; done; } # SERVER...

start_cluster() {
    title 'a cluster of only pools starts from nothing'
    rotate --new-cluster
    store_secrets servers workers
    build_image servers
    build_image workers
    publish_servers 10.0.0.{1,2,3}
    start_servers 1 2 3
    fails --new-cluster launch apply --yes
    apply --new-cluster
    back_up s1 s2 s3
}
