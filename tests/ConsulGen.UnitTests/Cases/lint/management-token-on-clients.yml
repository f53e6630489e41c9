# As the agent token, under a second name, in a service and a watch, and through a role. Servers have it anyway.
consul: { version: 1.21.4 }
secrets: { root: { env: ROOT }, alias: { env: ROOT } }
acl:
  tokens: { initial_management: { secret: root }, agent: { secret: root } }
  roles: { admins: { policies: [global-management] } }
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
      apps: { admin: { user: root, roles: [admins] } }
    clients:
      services: { web: { port: 80, token: { secret: alias } } }
      agent: { watches: [{ type: nodes, args: [/bin/true], token: { secret: root } }] }
      apps: { tool: { user: root, roles: [admins] } }
      hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } }
