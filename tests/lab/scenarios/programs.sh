# shellcheck shell=bash
# Configures the programs of apps.yml, with nothing about Consul but the bundle's files. The PATH must have them.

guide=${BASH_SOURCE[0]%/*}/../../../docs/operate/restart.md

install_programs() { # HOST ADDRESS PROGRAM...
    local program
    for program in "${@:3}"; do
        on "$1" "install -m 755 /dev/stdin /usr/local/bin/$program" <"$(command -v "$program")"
        on "$1" "useradd --system $program && install -d -o $program /srv/$program"
    done
    on "$1" 'cat >/etc/nomad-server.hcl' <<END
data_dir = "/srv/nomad"
bind_addr = "$2"
disable_update_check = true
server {
  enabled = true
  bootstrap_expect = 2
}
END
    on "$1" 'cat >/etc/nomad-client.hcl' <<END
data_dir = "/srv/nomad"
bind_addr = "$2"
addresses { http = "0.0.0.0" }
disable_update_check = true
client {
  enabled = true
  alloc_mounts_dir = "/srv/nomad/mounts"
  cpu_total_compute = 1000
  network_interface = "eth0"
  options = { "driver.allowlist" = "raw_exec", "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }
}
plugin "raw_exec" {
  config { enabled = true }
}
END
    on "$1" 'cat >/etc/vault.hcl' <<END
api_addr = "http://$2:8200"
disable_mlock = true
listener "tcp" {
  address = "0.0.0.0:8200"
  tls_disable = true
}
END
    sed -n '/^#!.bin.sh/,/^fi/{s|/var/run/postgresql|/srv/patroni|;p}' "$guide" |
        on "$1" 'install -m 755 /dev/stdin /usr/local/bin/patroni-hooks'
    on "$1" 'install -d -o postgres /srv/patroni /etc/patroni.d'
    on "$1" 'ln -s /etc/consul-apps/patroni/consul.yml /etc/patroni.d'
    on "$1" 'cat >/etc/patroni.d/patroni.yml' <<END
name: $1
restapi: { listen: "$2:8008", connect_address: "$2:8008" }
bootstrap:
  dcs: { loop_wait: 2, ignore_slots: [{ type: logical }], postgresql: { parameters: { wal_level: logical } } }
  initdb: [no-sync]
  pg_hba: [host all all all trust, host replication all all trust]
postgresql:
  listen: $2:5432
  connect_address: $2:5432
  data_dir: /srv/patroni/data
  pgpass: /srv/patroni/pgpass
  bin_dir: $(echo /usr/lib/postgresql/*/bin)
  parameters: { unix_socket_directories: /srv/patroni, shared_buffers: 16MB, fsync: false }
  authentication: { superuser: { username: postgres }, replication: { username: replicator, password: lab } }
END
}

start_app() { # HOST APP: as a unit with the app's name
    local user=${2%-*} command
    case $2 in
        nomad-*) command="nomad agent -config /etc/$2.hcl -config /etc/consul-apps/$2/consul.hcl" ;;
        vault) command='vault server -config /etc/vault.hcl -config /etc/consul-apps/vault/consul.hcl' ;;
        patroni) user=postgres command=$'patroni /etc/patroni.d\nKillMode=process' ;; # as in its package
        traefik)
            command='env TRAEFIK_ENTRYPOINTS_WEB_ADDRESS=:8080 TRAEFIK_GLOBAL_CHECKNEWVERSION=false'
            command+=' TRAEFIK_PROVIDERS_CONSULCATALOG_REFRESHINTERVAL=1s traefik'
            command+=$'\nEnvironmentFile=/etc/consul-apps/traefik/consul.env'
            ;;
    esac
    printf '%s\n' '[Unit]' After=consul.service StartLimitIntervalSec=0 '[Service]' "User=$user" "ExecStart=$command" \
        '[Install]' WantedBy=multi-user.target | on "$1" "cat >/etc/systemd/system/$2.service"
    on "$1" "systemctl enable --quiet $2 && systemctl restart $2"
}

restart_with() { # APPLICATION HOSTS [OPTION...]: with the commands of the guide
    local commands
    mapfile -t commands < <(grep "^| $1 | \`" "$guide" | grep -oP "\| \`\K[^\`]+")
    launch restart --yes --limit "$2" --handover "${commands[0]}" \
        --after "export VAULT_ADDR=http://127.0.0.1:8200; ${commands[1]}" "${@:3}"
}

boot_after_shutdown() { # HOST...: as the firmware does in a reboot
    local host
    for host; do
        while power_off "$host"; do boot "$host"; done &
    done
}

get() { curl -fsS -m 5 "$@"; }

is_registered() { api app1 "health/service/$1?passing" | grep -q '"Service"'; }

unseal() { get "$1:8200/v1/sys/unseal" -X PUT -d "{\"key\": \"$(<"$HOME/unseal.key")\"}" >/dev/null; }

initialize_vault() { # HOST
    get "$1:8200/v1/sys/init" -m 60 -X PUT -d '{"secret_shares": 1, "secret_threshold": 1}' >"$HOME/vault.json"
    grep -oP '"keys":\["\K[^"]+' "$HOME/vault.json" >"$HOME/unseal.key"
    grep -oP '"root_token":"\K[^"]+' "$HOME/vault.json" >"$HOME/root.token"
}

sql() { env -C / psql -h "$1" -U postgres -qAtc "$2"; }

run_job() { # with INSTANCES allocations, by default one
    nomad job run -address http://10.0.1.1:4646 -detach -var "count=${INSTANCES:-1}" - <<'END'
variable "count" {}
job "web" {
  group "web" {
    count = var.count
    network {
      port "http" {}
    }
    service {
      name = "web"
      port = "http"
      tags = ["traefik.enable=true", "traefik.http.routers.web.rule=PathPrefix(`/`)"]
    }
    task "web" {
      driver = "raw_exec"
      consul {}
      config {
        command = "/usr/bin/python3"
        args = ["-m", "http.server", "--directory", "local", "${NOMAD_PORT_http}"]
      }
      template {
        destination = "local/index.html"
        # "any" includes a server in maintenance.
        data = "{{ range service \"consul|any\" }}Consul is on {{ .Node }}{{ end }}"
        change_mode = "noop"
      }
    }
  }
}
END
}

stop_job() { nomad job stop -address http://10.0.1.1:4646 -detach -purge web; }

is_routed() { get server1:8080 | grep -q 'Consul is on server1'; }
