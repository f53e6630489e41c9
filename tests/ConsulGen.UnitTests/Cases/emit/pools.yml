# snapshot agents: */consul.hcl */consul.nft */servers/install.conf
# snapshot boot: */settings.json */consul-rejoin */consul-boot.service */consulgen-pool.conf */servers/pool.json
# snapshot boot: */workers/cloud-init.yml
# snapshot acl: */policies/* */acl.json
# snapshot prometheus: */consul.scrape.yml !*.yml#scrape_(interval|timeout):|metrics_path:|params:
# snapshot readme: README.md
# snapshot contract: deploy/contract.json
consulgen: 1
name: prod
consul: { version: 1.21.4 }
deploy: { api: "https://consul.example.org:8501" }
gossip: true
tls: { https: true }
acl: true
firewall: nftables
datacenters:
  dc1:
    networks: [10.0.0.0/16]
    agent: { retry_join: [consul.example.org] }
    servers:
      pool:
        size: 3
        secrets_command: [vault, kv, get, -field=json, secret/consul/servers]
      agent: { client_addr: 0.0.0.0 }
      firewall: { allow: { https: 10.0.9.0/24 } }
      backup: { after: [rclone, copy, "${file}", "s3:consul"] }
    clients:
      groups:
        workers:
          pool:
            secrets_command: [vault, kv, get, -field=json, secret/consul/workers]
            values_command: [/usr/local/bin/instance-facts]
            values: [node_name, zone]
            node_prefix: i-
          agent: { client_addr: "127.0.0.1 ${address}", node_meta: { zone: "${values.zone}" } }
          apps: { vault: {} }
          services:
            # consulgen:ignore check-not-probed the snapshot shows that a pool gets no probe
            web: { port: 80, checks: [{ http: "http://${address}/", interval: 10s }] }
prometheus: { address: 10.0.9.1, scrape_agents: true, alerts: true, alertmanagers: [], blackbox: "127.0.0.1:9115" }
