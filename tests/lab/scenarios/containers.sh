# shellcheck shell=bash source=common.sh
# Follows "Run beside containers" of docs/integrations/dns.md with Docker, Compose, Podman and Nomad. It starts with
# containers.yml, and needs LAB_ROOTS with "containers" from make-roots.sh.
#
#   app1   nftables and dnsmasq, with all four
#   app2   firewalld and unbound of this machine, with Nomad. On Debian 12, that is firewalld 1.3.3.
#   app3   ufw and systemd-resolved, with Docker and Podman
. "${BASH_SOURCE[0]%/*}/common.sh"
exec </dev/null
export LAB_SYSTEMS='app1=containers app3=containers'
guide=$HOME/recipe.md
sed -n '/^## Run beside containers/,/^## Let/p' \
    "${BASH_SOURCE[0]%/*}/../../../docs/integrations/dns.md" >"$guide"
images=(--volume /usr:/usr:ro empty:1)

# shellcheck disable=SC2016 # These backticks are Markdown.
print_row() { grep "^| $1 " "$guide" | grep -oP '`[^`]+`' | tr -d '`'; } # FIRST CELL: prints each piece of code

# check_promise would object to the services that the containers register.
redeploy() { prepare && apply "$@"; }

create_image() { # HOST RUNTIME: it borrows the host's programs, and has only `sleep` of its own
    on "$1" "mkdir -p image/usr && cd image && ln -sf usr/bin usr/lib usr/lib64 . &&
        cp --parents -L /usr/bin/sleep /usr/lib64/ld-linux* /usr/lib/x86_64-linux-gnu/libc.so.6 . &&
        tar -c . | $2 import --change 'CMD [\"/bin/sleep\", \"9999\"]' - empty:1" &>"$output"
}

start_nomad() { # HOST ADDRESS SETTINGS
    tar -C "$LAB_ROOTS/containers" -c usr/bin/nomad usr/lib/cni | on "$1" 'tar -C / -x'
    on "$1" 'cat >/etc/nomad.hcl' <<END
data_dir = "/opt/nomad"
disable_update_check = true
advertise { http = "$2" rpc = "$2" serf = "$2" }
$3
END
    printf '%s\n' '[Unit]' 'After=consul.service docker.service' '[Service]' 'KillMode=process' \
        'ExecStart=/usr/bin/nomad agent -config /etc/nomad.hcl' '[Install]' 'WantedBy=multi-user.target' |
        on "$1" 'cat >/etc/systemd/system/nomad.service && systemctl enable --quiet --now nomad'
}

start_job() { # HOST DRIVER SETTINGS RESOLVE: its web server shows the time of its last lookup and registration
    local register='curl -fs -m 3 -X PUT -d \"{\\\"Name\\\": \\\"job\\\"}\" 169.254.1.1:8500/v1/agent/service/register'
    local loop="while :; do $4 && $register && date +%s >index.html; sleep 1; done"
    on server1 'nomad job run -detach -' &>"$output" <<END
job "shop-$1" {
  constraint {
    attribute = "\${node.unique.name}"
    value     = "$1"
  }
  group "shop" {
    network {
      mode = "bridge"
      port "http" { to = 80 }
      $(print_row Nomad)
    }
    reschedule {
      delay          = "5s"
      delay_function = "constant"
    }
    service {
      name = "shop-$1"
      port = "http"
    }
    task "shop" {
      driver = "$2"
      config {
        command = "/bin/sh"
        args    = ["-c", "cd \$NOMAD_TASK_DIR; $loop & exec python3 -m http.server 80"]
        $3
      }
    }
  }
}
END
}

job_works() { # HOST: it answers another host through its port mapping, and has just resolved a name and registered
    local endpoint
    for endpoint in $(api server1 "catalog/service/shop-$1" | jq -r '.[] | "\(.Address):\(.ServicePort)"'); do
        if (($(date +%s) - $(on server1 "curl -fs -m 2 $endpoint" || echo 0) < 5)); then return 0; fi
    done
    return 1
}

container_works() { # HOST COMMAND: that starts a container, and is followed by a program
    local name=probe$RANDOM
    on "$1" "$2 sh -c 'getent hosts db.example.org. &&
        curl -fsS -m 3 -X PUT -d {\\\"Name\\\":\\\"$name\\\"} 169.254.1.1:8500/v1/agent/service/register &&
        sleep 2 && getent hosts $name.service.consul.'"
}

check_everything() {
    local host
    for host in app1 app3; do
        eventually container_works "$host" "docker run --rm ${images[*]}"
        eventually container_works "$host" 'docker compose run --rm --no-TTY probe'
        eventually container_works "$host" "podman run --rm ${images[*]}"
        eventually container_works "$host" "podman run --rm --network shop ${images[*]}"
    done
    WITHIN=240 eventually job_works app1
    WITHIN=240 eventually job_works app2
}

title 'the hosts before ConsulGen'
print_block yaml 1 | sed 's/^/    /' >>"$INVENTORY"
cat >>"$INVENTORY" <<'END'
      hosts:
        app1: { address: 10.0.1.1 }
        app2: { address: 10.0.1.2, firewall: firewalld, dns_forward: unbound, files: null }
        app3: { address: 10.0.1.3, firewall: ufw, dns_forward: systemd-resolved, files: null }
END
succeeds prepare
on app1 'echo nameserver 127.0.0.1 >/etc/resolv.conf && mkdir -p /var/lib/misc &&
    printf "no-resolv\naddress=/db.example.org/10.9.9.9\n" >/etc/dnsmasq.d/site.conf && systemctl enable --now dnsmasq
    ' &>"$output"
on app2 'install -d -o unbound /var/lib/unbound && systemctl enable --now unbound' &>"$output"
on app3 'echo nameserver 127.0.0.53 >/etc/resolv.conf && echo 10.9.9.9 db.example.org >>/etc/hosts &&
    ufw allow 22/tcp && ufw --force enable && systemctl enable --now ufw systemd-resolved' &>"$output"
# As on a real host, network-online.target waits for the addresses. While one is tentative, dnsmasq binds later ones.
printf '%s\n' '[Unit]' 'Before=network-online.target' '[Service]' 'Type=oneshot' 'RemainAfterExit=yes' \
    "ExecStart=/bin/sh -c 'until ip -6 address show dev eth0 -tentative | grep -q fe80; do sleep 0.2; done'" \
    '[Install]' 'WantedBy=network-online.target' |
    on app1 'cat >/etc/systemd/system/wait-online.service && systemctl enable --quiet wait-online'
echo "firewalld $(on app2 'firewall-cmd --version')"

change 'the recipe'
for host in app1 app3; do
    echo "{ $(print_row Docker) }" | on $host 'cat >/etc/docker/daemon.json'
    on $host 'systemctl enable --now docker' &>"$output"
    # The lab's control groups can't limit the number of processes.
    printf '%s\n' '[containers]' 'pids_limit = 0' "$(print_row Podman)" |
        on $host 'cat >/etc/containers/containers.conf'
    create_image $host docker
    create_image $host podman
    echo 'services: { probe: { image: "empty:1", volumes: ["/usr:/usr:ro"] } }' | on $host 'cat >compose.yml'
    on $host 'podman network create shop' >"$output"
done
{ echo server: && print_row unbound; } |
    on app2 'cat >/etc/unbound/unbound.conf.d/containers.conf && systemctl restart unbound'
print_row systemd-resolved | on app3 'cat >>/etc/systemd/resolved.conf && systemctl restart systemd-resolved'
print_row ufw | on app3 'bash -e' >"$output"
print_row firewalld | on app2 'bash -e' >"$output"

client='client { enabled = true cni_path = "/usr/lib/cni" network_interface = "eth0" cpu_total_compute = 2000
    options { "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" } }'
start_nomad server1 10.0.0.1 'server { enabled = true bootstrap_expect = 1 }'
eventually on server1 'curl -fs 127.0.0.1:4646/.well-known/jwks.json | grep kid'
start_nomad app1 10.0.1.1 "$client"' plugin "docker" {
    config { infra_image = "empty:1" volumes { enabled = true } gc { image = false } } }'
start_nomad app2 10.0.1.2 "$client"' plugin "raw_exec" { config { enabled = true } }'
start_job app1 docker $'image = "empty:1"\nvolumes = ["/usr:/usr:ro"]' 'getent hosts consul.service.consul.'
# This driver uses the host's resolv.conf.
start_job app2 raw_exec '' 'dig +short @169.254.1.1 consul.service.consul | grep -q 10.0.0.1'
check_everything

title 'a host is added, and no job restarts'
on app1 "podman run --detach --name shop --stop-timeout 0 --network shop ${images[*]} sleep 9999" >"$output"
echo '        app4: { address: 10.0.1.4, firewall: firewalld, dns_forward: null, files: null }' >>"$INVENTORY"
succeeds prepare
# Without an active policy, the new host's firewalld needs a reload, which the run leaves to its owner.
on app4 'systemctl start firewalld && firewall-cmd --policy allow-host-ipv6 --remove-ingress-zone ANY' >"$output"
fails 'firewalld needs a reload' redeploy
grep -o 'firewall-cmd --.*' "$output" | sed -n 1,4p | on app4 'bash -e'
succeeds redeploy
WITHIN=5 eventually job_works app2
check_everything

title 'dnsmasq restarts beside Podman only with interface=lo'
cp "$INVENTORY" "$HOME/recipe.yml"
edit '/dnsmasq-interface/d'
fails 'dnsmasq would not start again' redeploy
on app1 'getent hosts db.example.org.' >"$output"
cp "$HOME/recipe.yml" "$INVENTORY"
edit 's/10.0.1.1 }/10.0.1.1, agent: { ports: { dns: 8653 } } }/'
succeeds redeploy

title 'a reboot'
for host in app1 app2 app3; do
    stop $host
    start $host
done
check_everything
succeeds apply
changed_nothing

title 'a host is removed'
edit '/app4:/d'
succeeds redeploy --prune-all
WITHIN=5 eventually job_works app2
on app2 '! firewall-cmd --list-all-policies | grep 10.0.1.4'

title 'destroy refuses to leave a host without its resolver'
on app1 "podman run --detach --name last --stop-timeout 0 --network shop ${images[*]} sleep 9999" >"$output"
fails 'dnsmasq would not start again' answer prod bash -c 'launch destroy'
on app1 'getent hosts db.example.org. && systemctl is-active consul' >"$output"
title 'done'
