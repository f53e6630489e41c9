# Security, services and signals in Consul's own keys instead of the presets, also in old spellings and system paths.
# snapshot legacy-security: */legacy-s/* */legacy-c/install.conf#token|^(api|secret|security_setting)
# snapshot legacy-security: */legacy-c/secrets.json !*.service !*.timer */legacy-s/*/consul.service#Runtime|Paths
# snapshot units: */modern-s?/*/consul.service#^Exec|Environment|Protect(System|Home)|NoNew|Sockets
# snapshot units: */mute/*/consul.service#^Exec|Timeout
# snapshot inline-service: */modern-c/install.conf */modern-c/secrets.json */modern-c/*.nft#dport
# snapshot inline-service: */modern-c/*envoy*.service#^ExecStart
# snapshot pools: */settings.json */interrupted/*-rejoin */staying/*-rejoin */interrupted/pool.json#networks
# snapshot enterprise: */replica/*.hcl */voter1/*.hcl */replica/install.conf#^(version|secret_file|source|ca_|rpc_)
# snapshot contract: deploy/contract.json#"(versions|autopilot|clusters|pools)"
# snapshot contract: deploy/contract.json#"name":"(legacy-.|modern-..?|replica|voter1|spread[139]|few[14]|mute)"
# snapshot mixed-ip-versions: */modern-s?/*/consul.hcl#^(retry_join|bind_addr) */modern-s2/install.conf#^identity
# snapshot readme: README.md !README.md#^flowchart README.md#read.replica|group\.
federation: none
secrets:
  boss: { env: BOSS_TOKEN }
  worker: { env: WORKER_TOKEN }
  guest: { env: GUEST_TOKEN }
  rescuer: { env: RESCUE_TOKEN }
  rumor: { env: RUMOR_KEY }
lint:
  ignore:
    single-server: a short snapshot
    known-bad-release: old releases are a variant
    server-without-zone: another topic
datacenters:
  legacy:
    consul: { version: 1.3.1, config_dir: /usr/local/etc/legacy, user: veteran }
    agent:
      data_dir: /var/legacy
      pid_file: /var/run/legacy/agent.pid
      encrypt: { secret: rumor }
      encrypt_verify_incoming: false
      acl_datacenter: legacy
      acl_default_policy: deny
      acl_agent_token: { secret: worker }
      acl_token: { secret: guest }
      ca_file: /etc/legacy/ca.pem
      cert_file: /etc/legacy/own.pem
      key_file: /etc/legacy/own.key
      verify_outgoing: true
      verify_server_hostname: true
    servers:
      agent:
        acl_master_token: { secret: boss }
        acl_agent_master_token: { secret: rescuer }
        verify_incoming: true
        ports: { http: -1, https: 8511 }
      backup: { token_file: /etc/legacy/backup.token }
      hosts: { legacy-s: { address: 10.40.0.11 } }
    clients:
      hosts: { legacy-c: { address: 10.40.1.21, rejoin: true } }
  modern:
    consul: { version: 1.22.7 }
    networks: [10.41.0.0/16, "fd00:41::/64"]
    servers:
      hosts:
        modern-s1: { address: 10.41.0.31, agent: { enable_local_script_checks: true } }
        modern-s2: { address: "fd00:41::32", agent: { bind_addr: "{{ GetInterfaceIP \"eth0\" }}" } }
        modern-s3: { address: 10.41.0.33, environment: { CONSUL_HTTP_ADDR: "127.0.0.1:8500" } }
    clients:
      hosts:
        mute: { address: 10.41.1.42, agent: { ports: { http: -1 } } }
        modern-c:
          address: 10.41.1.41
          envoy: true
          firewall: nftables
          agent:
            services:
              - { name: inline, port: 8096, token: { secret: guest }, connect: { sidecar_service: {} } }
      groups:
        interrupted:
          pool: {}
          systemd: { Service: { KillSignal: SIGINT } }
          agent: { skip_leave_on_interrupt: true }
        staying:
          pool: {}
          agent:
            leave_on_terminate: false
            ports: { http: -1, https: 8521 }
            tls:
              https: { ca_file: /etc/ca.pem, cert_file: /etc/api.pem, key_file: /etc/api.key, verify_incoming: true }
        spread:
          hosts: { "spread[1:9]": { address: "10.41.2.[51:59]", zone: "z[1:9]" } }
        few:
          hosts: { "few[1:4]": { address: "10.41.3.[61:64]", zone: "y[1:4]" } }
  licensed:
    consul: { version: 1.21.4+ent }
    agent:
      license_path: /etc/licensed/consul.hclic
      tls:
        defaults: { ca_path: /etc/licensed/cas, cert_file: /etc/licensed/own.pem, key_file: /etc/licensed/own.key }
        internal_rpc: { verify_server_hostname: true }
    servers:
      agent: { autopilot: { redundancy_zone_tag: hall } }
      hosts:
        "voter[1:3]": { address: "10.42.0.[71:73]", agent: { node_meta: { hall: "h${index}" } } }
        replica: { address: 10.42.0.74, agent: { read_replica: true } }
