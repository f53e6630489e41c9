consulgen: 1
consul: { version: 1.21.4 }
agent: { data_dir: /opt/consul }
datacenters:
  dc1:
    servers:
      hosts:
        style1: { address: 10.0.0.1, zone: "\"]; x[\"<script>alert(1)</script>" }
        s2: { address: 10.0.0.2, zone: "\\\" ]; } \\N &lt; \\", agent: { node_name: "\"]-->x" } }
        s3: { address: 10.0.0.3, zone: "`]]>` <!-- -->", agent: { node_name: "</text></svg>" } }
    clients:
      services:
        "%%{init: {'theme':'forest'}}%%": { port: 80, tags: ["a\""] }
        "<img src=x onerror=alert(1)>": { port: 81 }
      hosts:
        "c[1:3]": { address: "10.0.1.[1:3]", zone: "日本 é #quot;#60;" }
    load_balancers:
      listeners: { servers: [server] }
      hosts:
        lb: { address: 10.0.0.9, zone: "ﬂ°°60¶ß" }
prometheus: { scrape_agents: true, jobs: { "\"|x": { tags: ["a\""] } } }
