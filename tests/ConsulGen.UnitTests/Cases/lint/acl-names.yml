# A reserved name, and a built-in policy that this version lacks.
consul: { version: 1.15.4 }
acl:
  api_tokens:
    prometheus: { policies: [global-management] }
    colleagues: { policies: [builtin/global-read-only] }
datacenters:
  dc1:
    servers:
      hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
