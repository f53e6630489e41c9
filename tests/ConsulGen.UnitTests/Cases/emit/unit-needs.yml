# snapshot units: */s1/*/consul.service#^(RequiresMountsFor|SupplementaryGroups|ReadWritePaths)= */s1/*/consul-backup.service#^RequiresMountsFor=
# snapshot setup: */s1/setup.sh#install.-d
# snapshot install: */install.conf#^(directory|agent_file|team_path|team_group|selinux_port)=
consul: { version: 1.21.4 }
lint: { ignore: { unit-need-not-created: "The hosts have these.", single-server: "One shows the files." } }
agent: { data_dir: /data/consul }
datacenters:
  dc1:
    servers:
      backup: { dir: /mnt/backups/consul }
      dns_forward: dnsmasq
      agent:
        addresses: { http: "127.0.0.1 unix:///run/consul/http.sock" }
        unix_sockets: { group: "33", mode: "0660" }
      systemd:
        Service:
          StandardOutput: append:/var/log/agent/out.log
          StandardError: file:/run/errors/consul.log
          SupplementaryGroups: docker
          WorkingDirectory: /srv/my scripts
          StateDirectory: checks
          ReadWritePaths: [/var/lib/checks -/srv/optional, /var/tmp /srv/results]
      hosts: { s1: { address: 10.0.0.1 } }
    clients:
      consul: { service_manager: supervisor }
      hosts:
        c1: { address: 10.0.1.1, supervisor: { stdout_logfile: /var/log/consul/out.log, directory: /data } }
        c2: { address: 10.0.1.2, supervisor: { stdout_logfile: /var/log/supervisor/consul.log } }
        c3: { address: 10.0.1.3, supervisor: { stdout_logfile: /var/log/supervisor/consul/out.log } }
