# Consul takes the token itself, and warns that the file was not read.
consul: { version: 1.10.11 }
agent: { ca_file: /etc/consul.d/tls/ca.pem, verify_outgoing: true }
secrets: { intro: { env: INTRO_TOKEN } }
datacenters:
  dc1:
    servers: { agent: { cert_file: /etc/consul.d/tls/agent.pem, key_file: /etc/consul.d/tls/agent-key.pem, auto_config: { authorization: { enabled: true, static: { jwks_url: "https://idp.example.com" } } } }, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
    clients:
      agent: { auto_config: { enabled: true, server_addresses: [10.0.0.1], intro_token_file: /etc/consul.d/intro.jwt } }
      hosts:
        file: { address: 10.0.1.1 }
        both: { address: 10.0.1.2, agent: { auto_config: { intro_token: { secret: intro } } } }
        token: { address: 10.0.1.3, agent: { auto_config: { intro_token: { secret: intro }, intro_token_file: "" } } }
        off: { address: 10.0.1.4, agent: { auto_config: { enabled: false, intro_token: { secret: intro } } } }
