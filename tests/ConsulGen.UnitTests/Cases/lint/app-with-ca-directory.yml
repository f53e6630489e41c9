# An app's files name the CA as a file, so a directory doesn't work there. An agent with plain HTTP needs no CA.
consul: { version: 1.21.4 }
agent:
  ports: { https: 8501 }
  tls: { https: { ca_path: /etc/cas, cert_file: /etc/api.pem, key_file: /etc/api.key } }
datacenters:
  dc1:
    servers:
      hosts:
        s1: { address: 10.0.0.1, apps: { traefik: {} }, agent: { ports: { http: -1 } } }
        "s[2:3]": { address: "10.0.0.[2:3]", apps: { traefik: {} } }
