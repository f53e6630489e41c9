# The source of inventory.schema.json: JSON Schema as YAML, with each key once. After a change, generate that file:
#
#     CONSULGEN_ACCEPT=1 dotnet test tests/ConsulGen.UnitTests --filter InventorySchemaTests.generated
#
# ConsulGen's own keywords:
#
#     x-required, x-type   like `required` and `type`, but only for the merged inventory. Editors see a single file.
#     x-words              describes the expected type in a finding
#     x-expected           describes what a pattern or an enum expects
#     x-rule               the lint rule that reports a mismatch
#     x-secret             the value must be a reference to a secret
#     x-used-by            the HostKinds that use an inherited key
#     x-no-restart         a change of this inherited key restarts nothing. `plan` prints the text as the reason.
#     x-in-no-file         like x-no-restart, for a key that is in no file of a host
#
# EditorSchemaGenerator adds what only editors check, as `allOf` and `$defs`. Examples with a mapping become x-examples.
$schema: http://json-schema.org/draft-07/schema#
title: ConsulGen inventory
description: An inventory of Consul hosts, from which consulgen builds all configuration files.
type: object
x-required: [datacenters]
additionalProperties: false

# The keys that only the top level has.
properties:
  consulgen:
    description: Version of the inventory's format.
    type: integer
    enum: [1]
  extends:
    description: >-
      A base, or a list of them, relative to this file. Later ones override earlier ones, and this file overrides all.
    type: [string, array, "null"]
    items: { type: string }
    examples: [base.yml]
  id:
    description: >-
      Tells inventories with the same name apart: commands refuse the secrets and the deployment state of another `id`.
      `init` and `import` write a random one. Never copy it into another inventory.
    type: [string, "null"]
    examples: [f50c9d2e]
  imported_from:
    description: >-
      The start of the IDs of the cluster's mesh CA and servers, from `import --api`. The first deployment refuses a
      cluster that has none of them.
    type: [array, "null"]
    items: { type: string }
  imported:
    description: >-
      True if the cluster ran before ConsulGen. `secrets` then only takes over its secrets, ACL objects don't turn the
      security block `acl` on, and the bundle's README doesn't start a new cluster.
    type: [boolean, "null"]
    default: false
  name:
    description: >-
      Name of the cluster's bundle and of its directory of secrets. Each inventory needs its own. By default, the file's
      name without its extension.
    type: [string, "null"]
    examples: [prod]
  header:
    description: A comment at the top of the generated files. Changing it restarts nothing.
    type: [string, "null"]
    pattern: '^[^\\\n]{0,200}(\n[^\\\n]{0,200}){0,40}$'
    x-expected: up to 40 lines of up to 200 characters, without backslashes
    examples: ["Owner: platform team"]
  traits:
    description: >-
      Named sets of values. Hosts and groups use them with traits: [name], so that a host can belong to several groups.
    type: [object, "null"]
    additionalProperties: { $ref: "#/definitions/trait" }
    examples: [{ vault: { services: { vault: { port: 8200 } } } }]
  templates:
    description: >-
      Liquid files next to the inventory that replace built-in templates. `consulgen template` lists the names. False
      leaves out an optional file.
    type: [object, "null"]
    additionalProperties: { type: [string, boolean], x-words: the path of a template or false }
    examples: [{ haproxy.cfg: haproxy.cfg.liquid }]
  port_sets:
    description: Sets of ports for several agents on one machine. Hosts choose one with port_set.
    type: [object, "null"]
    additionalProperties: { $ref: "#/definitions/port_set" }
    examples: [{ second: { http: 28500, dns: 28600 } }]
  secrets:
    description: >-
      Secrets, by name. Use them as { secret: name } instead of a string. The bundle never contains their values.
    type: [object, "null"]
    additionalProperties: { $ref: "#/definitions/secret" }
    examples: [{ gossip_key: { env: CONSUL_GOSSIP_KEY } }]
  federation:
    description: >-
      How the datacenters are connected: wan joins their servers, mesh_gateways connects them through mesh gateways,
      peering peers separate clusters, and none keeps them apart.
    type: [string, "null"]
    enum: [wan, mesh_gateways, peering, none, null]
    default: wan
  hosts_from:
    $ref: "#/definitions/hosts_from_defaults"
  datacenters:
    description: Datacenters, by name, with their servers, clients and load balancers.
    type: object
    additionalProperties: { $ref: "#/definitions/datacenter" }
  config_entries:
    description: >-
      Configuration entries in Consul's own keys. `consulgen apply` writes them to the running cluster. Entries that a
      new cluster needs at its first start belong to agent.config_entries.bootstrap.
    type: [array, "null"]
    items: { type: object, additionalProperties: true }
    examples: [[{ kind: service-defaults, name: web, protocol: http }]]
  kv:
    description: Keys of the KV store, in all datacenters. A deployment writes, repairs and prunes them.
    $ref: "#/definitions/kv"
  prepared_queries:
    description: Prepared queries by name, in all datacenters. DNS answers them as NAME.query.consul.
    $ref: "#/definitions/prepared_queries"
  prometheus:
    description: "What Prometheus scrapes. `true` is short for `scrape_agents: true`."
    $ref: "#/definitions/prometheus"
  lint:
    description: Settings for lint.
    $ref: "#/definitions/lint"
  risks:
    description: Risks of planned changes that you accept. `plan` reports their names.
    type: [array, "null"]
    items: { $ref: "#/definitions/risk" }
    examples: [[{ accept: failure-tolerance-lowered, hosts: [node4], reason: a test cluster, until: "2027-01-31" }]]
  deploy:
    description: How `consulgen apply` deploys this inventory. Paths are relative to the file that sets them.
    type: [object, "null"]
    properties:
      ansible_inventory:
        description: >-
          Your Ansible inventory, as for `ansible-playbook -i`, or a list of several sources. Default: one that
          ConsulGen generates.
        type: [string, array, "null"]
        items: { type: string }
        x-words: a path or a list of paths
        examples: [ansible/prod.ini, [ansible/prod.ini, ansible/groups.yml]]
      ansible_playbook_dir:
        description: >-
          The directory of your playbooks, if its `group_vars` and `host_vars` count, or else `false`. Without this key,
          `prepare` and `apply` stop if such variables would change a value that the inventory reads.
        type: [string, boolean, "null"]
        x-words: a directory, or false
        examples: [ansible, false]
      secrets:
        description: "The directory of secrets. Default: `secrets/NAME` in the current directory."
        type: [string, "null"]
        examples: [secrets/prod]
      api:
        description: >-
          The URL of Consul's API, for `hosts: external`, or for a primary datacenter without managed servers:
          `https://`, `unix://`, or `http://` on loopback. A deployment verifies the certificate against the cluster's
          CA, or else `CONSUL_CACERT`, or else the system's CAs.
        type: [string, "null"]
        examples: ["https://consul.example.org:8501"]
      allow_http:
        description: True allows `http://` in `api` beyond loopback. Others on the network can then read the tokens.
        type: [boolean, "null"]
        examples: [true]
        default: false
      vendor:
        description: >-
          True puts the playbook, its engine and `install.sh` into the bundle, so that Ansible can deploy it without
          ConsulGen.
        type: [boolean, "null"]
        examples: [true]
        default: false
      hosts:
        description: >-
          Who installs the files of the hosts. With `external`, your own tools install what `consulgen export` writes,
          and `apply` uses only `api`.
        type: [string, "null"]
        enum: [ssh, external, null]
        default: ssh
    additionalProperties: false
    examples: [{ ansible_inventory: ansible/prod.ini }]

# The keys that hosts inherit. Each level gets them, unless `not-on` lists it. The levels are top, datacenter, group,
# load_balancers, host and trait.
inherited:
  consul:
    description: "How Consul is installed on these hosts: version, paths, user and service manager."
    $ref: "#/definitions/consul"
  agent:
    description: Consul's own configuration keys for these agents. A null removes an inherited or derived key.
    $ref: "#/definitions/agent"
  gossip:
    description: Gossip encryption for these agents.
    $ref: "#/definitions/gossip"
  tls:
    description: TLS for these agents.
    $ref: "#/definitions/tls"
  acl:
    description: ACLs for these agents.
    $ref: "#/definitions/acl"
  ui:
    description: The web UI. At the top or on a datacenter, it is for the servers.
    $ref: "#/definitions/ui"
    not-on: [load_balancers]
  services:
    description: Services that each of these agents registers, by id, in Consul's own keys.
    $ref: "#/definitions/services"
  apps:
    description: >-
      Programs on these hosts that use the local agent, by name. Each gets a token, and files in /etc/consul-apps/NAME.
    $ref: "#/definitions/apps"
  uses:
    $ref: "#/definitions/uses"
    x-in-no-file: only `lint` and `plan` read it
  vars:
    description: Your own values. Strings can contain them as ${vars.x}.
    type: [object, "null"]
    additionalProperties: true
    examples: [{ rack: r1 }]
  files:
    description: Your own files on these hosts, copied or from Liquid templates. The keys are names of your choice.
    $ref: "#/definitions/files"
  managed:
    description: >-
      False if something else manages these hosts. They still belong to the cluster, but the bundle has no files for
      them.
    type: [boolean, "null"]
    examples: [false]
    default: true
  optional:
    description: >-
      True if these hosts may be off. A deployment that can't reach them lists them as pending, and doesn't fail.
      Servers can't be optional.
    type: [boolean, "null"]
    examples: [true]
    default: false
    x-in-no-file: only a deployment uses it
  zone:
    description: >-
      Failure domain of these hosts, such as an availability zone or a rack. lint uses it to check how servers are
      distributed.
    type: [string, integer, "null"]
    examples: [eu-west-1a]
    x-in-no-file: agents don't read it
  environment:
    description: The agent's environment variables, under systemd or supervisor. null removes an inherited one.
    x-used-by: Agents
    $ref: "#/definitions/environment"
    not-on: [load_balancers]
  systemd:
    description: >-
      Directives for the generated systemd unit, by section. Paths, dependencies, variables and extra commands are added
      to the unit's own, and other directives replace them. A list repeats a directive, and null removes it. A nearer
      level replaces an inherited directive, unless its key ends with `+`.
    x-used-by: SystemdAgents
    $ref: "#/definitions/systemd"
  supervisor:
    description: Options for the generated supervisor program. conf_dir is the directory of its file.
    x-used-by: SupervisorAgents
    $ref: "#/definitions/supervisor"
  nginx:
    description: >-
      Directives for nginx's stream servers, except dns. Those below a listener's name apply only to it, and those below
      upstream to its upstream.
    x-used-by: Nginx
    $ref: "#/definitions/nginx"
  site:
    description: An HTTP site in the nginx of these hosts, which publishes Consul's web UI and API.
    $ref: "#/definitions/site"
    not-on: [top, datacenter]
    x-no-restart: nginx reloads for this
  firewall:
    description: A firewall for Consul's ports on these hosts.
    $ref: "#/definitions/firewall"
  backup:
    description: Regular snapshots of Consul's state, which the servers save.
    $ref: "#/definitions/backup"
    not-on: [load_balancers]
    x-no-restart: Consul doesn't restart for this
  dns_forward:
    description: The hosts' DNS resolver. It forwards queries for Consul's names to the local agent.
    $ref: "#/definitions/dns_forward"
    not-on: [load_balancers]
    x-no-restart: changes only the host's resolver
  envoy:
    description: >-
      True runs Envoy for each sidecar and gateway of these hosts, with a systemd unit, a token and fixed ports. You
      install Envoy.
    type: [boolean, "null"]
    x-used-by: Agents
    examples: [true]
    not-on: [load_balancers]
    default: false
    x-no-restart: a unit for each sidecar and gateway
  port_offset:
    description: A number that is added to every port of these agents, or to every listener of these load balancers.
    type: [integer, "null"]
    minimum: -65535
    maximum: 65535
    examples: [20000]
    not-on: [top]
  port_set:
    description: Name of the port set in port_sets for these agents.
    type: [string, "null"]
    examples: [second]
    not-on: [top]
  listeners:
    description: The ports of Consul that these load balancers forward, by role.
    $ref: "#/definitions/listeners"
    not-on: [top, datacenter, group]
  software:
    description: >-
      The program of these load balancers. haproxy checks the health of each agent, but can't forward DNS over UDP.
    type: [string, "null"]
    enum: [nginx, haproxy, null]
    not-on: [top, datacenter]
    default: nginx
  vip:
    description: >-
      An address that these load balancers share. keepalived moves it to another one if a load balancer fails or reaches
      no agent.
    type: [string, "null"]
    examples: ["10.0.0.100"]
    not-on: [top, datacenter]
  ansible_name:
    description: >-
      The machine's name in your Ansible inventory. Default: the host's name, alone or followed by a domain, or its
      address.
    type: [string, "null"]
    examples: ["${node_name}-vm"]
    x-in-no-file: only Ansible uses it
  os_family:
    description: Whose paths nginx, unbound and supervisor use on the host. A host of the other family is an error.
    $ref: "#/definitions/os_family"
    default: debian
    x-no-restart: chooses only the paths of files
  ssh:
    $ref: "#/definitions/ssh"
    x-in-no-file: only Ansible uses it
  rejoin:
    description: >-
      True adds a unit to each client that restarts its agent when it has lost all servers. It runs as root. Default:
      `true` in pools, and otherwise `false`.
    type: [boolean, "null"]
    examples: [true]
    x-used-by: SystemdAgents
    x-no-restart: a unit that restarts a client without servers

# First the levels with their own keys, then the other definitions by name. `agent`, `service` and `check` are generated
# from agent-keys.json, and the values of `risk.accept` from RiskCatalog.
definitions:
  datacenter:
    description: A datacenter, whose servers form a Raft cluster.
    type: [object, "null"]
    properties:
      traits: &traits
        description: Names of traits. They override inherited values, and values that are set here override them.
        type: [array, "null"]
        items: { type: string }
        x-words: a list of trait names
        examples: [[vault, monitored]]
      hosts_from: { $ref: "#/definitions/hosts_from_defaults" }
      servers:
        description: Consul servers, usually three or five. They store the state and elect a leader.
        $ref: "#/definitions/group"
      clients:
        description: Consul clients, one on each machine that runs services.
        $ref: "#/definitions/group"
      networks:
        description: The networks that contain all hosts. Firewalls accept them, and don't list each agent.
        type: [array, "null"]
        items: { type: string }
        examples: [[10.1.0.0/16]]
      external_services:
        description: Machines without an agent, by name. Another host's agent registers and checks their services.
        type: [object, "null"]
        additionalProperties: { $ref: "#/definitions/external_machine" }
        examples:
          - nas1:
              address: "10.0.9.1"
              registered_by: web1
              services: { nfs: { port: 2049, checks: [{ tcp: "${address}:2049", interval: 10s }] } }
      config_entries:
        description: >-
          Configuration entries only for this datacenter, if it is a cluster of its own. They replace those at the top
          with the same kind and name.
        type: [array, "null"]
        items: { type: object, additionalProperties: true }
      kv:
        description: Keys of the KV store, in this datacenter. A deployment writes, repairs and prunes them.
        $ref: "#/definitions/kv"
      prepared_queries:
        description: Prepared queries by name, in this datacenter. DNS answers them as NAME.query.consul.
        $ref: "#/definitions/prepared_queries"
      load_balancers:
        description: Load balancers in front of the datacenter's agents.
        $ref: "#/definitions/load_balancers"
    additionalProperties: false

  group:
    description: Hosts that share values.
    type: [object, "null"]
    properties:
      traits: *traits
      hosts: { $ref: "#/definitions/hosts" }
      hosts_from: { $ref: "#/definitions/hosts_from" }
      pool: { $ref: "#/definitions/pool" }
      groups:
        description: Nested groups, by name. They inherit the values that are set here.
        type: [object, "null"]
        additionalProperties: { $ref: "#/definitions/group" }
    additionalProperties: false

  load_balancers:
    description: "Load balancers: nginx or haproxy."
    type: [object, "null"]
    properties:
      traits: *traits
      hosts: { $ref: "#/definitions/hosts" }
      hosts_from: { $ref: "#/definitions/hosts_from" }
      groups:
        description: Nested groups, by name.
        type: [object, "null"]
        additionalProperties: { $ref: "#/definitions/load_balancers" }
    additionalProperties: false

  hosts:
    description: Hosts, by name. web[01:50] means 50 hosts, and ranges in their values count up together.
    type: [object, "null"]
    additionalProperties: { $ref: "#/definitions/host" }
    examples: [{ "node[1:3]": { address: "10.0.0.[1:3]" } }]

  host:
    description: A host, or all hosts of a range.
    type: [object, "null"]
    properties:
      address:
        description: "The address that other hosts use: IPv4, IPv6 or a DNS name."
        type: string
        examples: ["172.16.0.1", "fd00::1", node1.example.com]
      wan_address:
        description: The address that other datacenters use, if it differs.
        type: [string, "null"]
        examples: ["203.0.113.7"]
      node_id:
        description: The agent's node id, a unique UUID. By default, Consul creates one and stores it in data_dir.
        type: [string, "null"]
        examples: [09d82408-bc4f-49e0-5555-61ef1d4842f7]
      traits: *traits
    x-required: [address]
    additionalProperties: false
    x-type: object

  trait:
    description: A named set of values.
    type: [object, "null"]
    properties:
      traits:
        description: Names of other traits that this one uses. Its own values override theirs.
        type: [array, "null"]
        items: { type: string }
        x-words: a list of trait names
        examples: [[vault, monitored]]
      hosts_from:
        description: >-
          Gives the trait to the selected hosts, if a group has taken them from the same file.
        $ref: "#/definitions/hosts_from"
      priority:
        description: >-
          If a host gets two traits through hosts_from, and they have different values for one key, the higher priority
          wins. It is like Ansible's ansible_group_priority.
        type: [integer, "null"]
        minimum: -1000000
        maximum: 1000000
        default: 0
        examples: [10]
    additionalProperties: false

  acl:
    description: >-
      ACLs. It sets the right keys for each agent's role and release. `true` turns them on and keeps inherited settings.
      `false` turns them off.
    type: [boolean, object, "null"]
    properties:
      enabled:
        description: Whether ACLs are on.
        $ref: "#/definitions/boolean"
        default: true
      default_policy:
        description: What happens to a request that no rule matches.
        type: [string, "null"]
        pattern: '^(allow|deny)$|\$\{'
        x-expected: one of allow, deny
        examples: [allow, deny]
        x-rule: unknown-acl-policy
        default: deny
      down_policy:
        description: What happens if a token can't be checked because the servers are down.
        type: [string, "null"]
        pattern: '^(allow|deny|extend-cache|async-cache)$|\$\{'
        x-expected: one of allow, async-cache, deny, extend-cache
        examples: [allow, deny, extend-cache, async-cache]
        x-rule: unknown-acl-policy
        default: extend-cache
      enable_token_persistence:
        description: Keep tokens that were set over the API after a restart (Consul 1.4.3 and later).
        $ref: "#/definitions/boolean"
        default: true
      enable_key_list_policy:
        description: Require the list permission to list keys of the KV store.
        $ref: "#/definitions/boolean"
      enable_token_replication:
        description: Servers of secondary datacenters copy tokens. By default, they do if they have a replication token.
        $ref: "#/definitions/boolean"
      policy_ttl:
        description: How long agents cache policies.
        $ref: "#/definitions/duration"
      role_ttl:
        description: How long agents cache roles.
        $ref: "#/definitions/duration"
      token_ttl:
        description: How long agents cache tokens.
        $ref: "#/definitions/duration"
      issue_tokens:
        description: >-
          Whether deployments create the tokens of these agents and their apps. With `false`, somebody else creates
          them, and you put them into the secrets. Default: `true` for managed hosts. Other hosts get none.
        $ref: "#/definitions/boolean"
      grant_mesh_write:
        description: >-
          Gives `mesh:write` to the tokens that register proxies with raw JSON for Envoy, as Consul 2.0.4 and later
          require. Such a token can reconfigure the whole mesh. A default token never gets it.
        $ref: "#/definitions/boolean"
        default: false
      tokens:
        description: Tokens for agents. Each agent gets the tokens that its role, release and datacenter use.
        type: [object, "null"]
        properties:
          agent:
            description: >-
              For the agent itself. By default, the secret agent_token. A secret's file can contain ${node_name}.
            $ref: "#/definitions/secret_string"
          agent_recovery:
            description: >-
              For the agent's own API while there is no leader. On servers, by default the secret recovery_token. Before
              Consul 1.11.0, agent_master.
            $ref: "#/definitions/secret_string"
          config_file_service_registration:
            description: For services and checks in configuration files (Consul 1.15.0 and later).
            $ref: "#/definitions/secret_string"
          default:
            description: For requests without a token.
            $ref: "#/definitions/secret_string"
          dns:
            description: For DNS queries (Consul 1.17.0 and later).
            $ref: "#/definitions/secret_string"
          initial_management:
            description: >-
              The first management token, which servers of the primary datacenter create. Before Consul 1.11.0, master.
            $ref: "#/definitions/secret_string"
          replication:
            description: For servers of secondary datacenters, to copy ACLs.
            $ref: "#/definitions/secret_string"
        additionalProperties: false
      policies:
        description: Your own policies, by name. Only at the top of the inventory.
        type: [object, "null"]
        additionalProperties:
          description: "Rules such as `service: { web: write }` and `operator: read`, or a file with rules."
          type: [object, "null"]
          properties:
            description: &acl_description
              description: A short text that Consul shows with it.
              type: [string, "null"]
              examples: [For the billing team]
            file:
              description: An HCL or JSON file with rules, in the inventory's directory or below it.
              type: [string, "null"]
              examples: [policies/legacy.hcl]
          additionalProperties: true
        examples: [{ billing: { key_prefix: { billing/: write } }, legacy: { file: policies/legacy.hcl } }]
      roles:
        description: Your own roles, by name. Only at the top of the inventory.
        type: [object, "null"]
        additionalProperties:
          description: A set of policies.
          type: [object, "null"]
          properties:
            description: *acl_description
            policies: &policies
              description: >-
                Names of policies in acl.policies, or the built-in global-management and builtin/global-read-only.
              type: [array, "null"]
              items: { type: string }
              x-words: a list of names
              examples: [[billing]]
          additionalProperties: false
        examples: [{ operators: { policies: [billing] } }]
      api_tokens:
        description: >-
          Tokens for people and CI, by name. Their values stay in the directory of secrets. Only at the top of the
          inventory.
        type: [object, "null"]
        additionalProperties:
          description: The rights of a token.
          type: [object, "null"]
          properties:
            policies: *policies
            roles: &roles
              description: Names of roles in acl.roles.
              type: [array, "null"]
              items: { type: string }
              x-words: a list of names
              examples: [[operators]]
          additionalProperties: false
        examples: [{ ci: { policies: [billing] } }]
      anonymous:
        description: The rights of requests without a token. Only at the top of the inventory.
        type: [object, "null"]
        properties:
          policies: *policies
          roles: *roles
        additionalProperties: false
        examples: [{ policies: [billing] }]
      auth_methods:
        description: >-
          Auth methods, by name. Each datacenter gets them (Consul 1.8.0 and later). Only at the top of the inventory.
        type: [object, "null"]
        additionalProperties:
          description: Exchanges a JSON Web Token for an ACL token.
          type: [object, "null"]
          properties:
            type:
              description: The type of the method.
              type: [string, "null"]
              enum: [jwt, null]
              default: jwt
            description: *acl_description
            max_token_ttl:
              description: The lifetime of its tokens. By default, they don't expire.
              type: [string, "null"]
              pattern: "^[1-9][0-9]{0,4}[mh]$"
              x-expected: whole minutes or hours, such as "30m" or "1h"
              examples: [1h]
            token_locality:
              description: >-
                `global` makes tokens from logins in the primary datacenter valid in all datacenters. Consul allows it
                only there, so tokens from other datacenters stay local.
              type: [string, "null"]
              enum: [local, global, null]
              default: local
            config:
              description: The method's Config, in the keys of Consul's API.
              type: [object, "null"]
              additionalProperties: true
              examples: [{ JWKSURL: "https://ci.example.org/jwks" }]
            binding_rules:
              description: What a login gets. The keys are names of your choice.
              type: [object, "null"]
              additionalProperties:
                description: Gives matching logins a role or an identity.
                type: [object, "null"]
                properties:
                  selector:
                    description: An expression that a login must match. By default, all logins match.
                    type: [string, "null"]
                    examples: [value.project == billing]
                  bind_type:
                    description: What bind_name is the name of.
                    type: string
                    enum: [role, service, node]
                  bind_name:
                    description: The name. Consul replaces ${value.NAME} with a claim of the login.
                    type: string
                    examples: [operators]
                additionalProperties: false
                x-required: [bind_type, bind_name]
              examples: [{ all: { bind_type: role, bind_name: operators } }]
          additionalProperties: false
        examples: [{ ci: { config: { JWKSURL: "https://ci.example.org/jwks" } } }]
    additionalProperties: false
    examples: [true, { default_policy: deny }]

  addition:
    description: Items that are added to the inherited list of this name.
    type: [array, string]
    pattern: '^\$\{[^}]+\}$'

  addresses:
    type: [array, string, "null"]
    pattern: '^\$\{[^}]+\}$'
    items: { $ref: "#/definitions/string" }
    x-words: a list of addresses

  anything:
    type: [object, "null"]
    additionalProperties: true

  apps:
    description: >-
      Programs on these hosts that use the local agent, by name. Each gets a token, and files in /etc/consul-apps/NAME.
    type: [object, "null"]
    additionalProperties:
      description: "A program. Presets have more keys: see docs/integrations/apps.md."
      type: [object, "null"]
      properties:
        preset:
          description: >-
            consul-template, nomad-server, nomad-client, vault, patroni, spring, traefik or generic. Default: the app's
            name if that is a preset, or else generic.
          type: [string, "null"]
          examples: [vault]
        user:
          description: The only user who can read the token. Presets have a default.
          type: [string, "null"]
          examples: [billing]
        policy:
          description: ACL rules for its token, as a Liquid template of HCL. They are added to those of its preset.
          type: [string, "null"]
          examples: ['session "{{ node_name }}" { policy = "write" }']
        files:
          description: Your own files in the app's directory, by name. Only its user can read them.
          type: [object, "null"]
          additionalProperties:
            description: A file of the app. With the name of a preset's file, it changes that one.
            type: [object, "null"]
            properties:
              text:
                description: Its content, as a Liquid template. The host fills in {{ token }}.
                type: [string, "null"]
                examples: ["acl_token = {{ token }}"]
              action:
                description: What the app needs to read a change of the file. A deployment lists that as pending.
                type: [string, "null"]
                enum: [restart, reload, none, null]
                examples: [reload]
                default: restart
            additionalProperties: false
          examples: [{ consul.conf: { text: "acl_token = {{ token }}" } }]
        policies: *policies
        roles: *roles
        uses:
          description: What the app reads with its token. `lint` and `plan` check it. It grants nothing.
          type: [object, "null"]
          properties:
            services: &used_services
              description: Services, each as `[TAG.]NAME[@DATACENTER]`.
              type: [array, "null"]
              items:
                type: string
                pattern: '^[^\s@]{0,254}[^\s@.](@[^\s@]+)?$'
                x-expected: a name such as redis or primary.postgres@dc2
              examples: [[redis, primary.postgres]]
            queries: &used_queries
              description: Prepared queries, each as `NAME[@DATACENTER]`.
              type: [array, "null"]
              items:
                type: string
                pattern: '^[^\s@]{1,255}(@[^\s@]+)?$'
                x-expected: a name such as db-primary or db-primary@dc2
              examples: [[db-primary]]
            keys:
              description: Keys of the app's datacenter. A name that ends with `/` stands for all keys below it.
              type: [array, "null"]
              items:
                type: string
                pattern: "^[^/]"
                x-expected: a key without a slash at its start, such as shop/limit
              examples: [[shop/limit, shop/hosts/]]
          patternProperties: &additions { '\+$': { $ref: "#/definitions/addition" } }
          additionalProperties: false
          examples: [{ services: [web] }]
        registers:
          description: The services that the app registers itself, by name. They add to those of its preset.
          type: [object, "null"]
          additionalProperties:
            description: A service. Write `{}` if it has no tags.
            type: [object, "null"]
            properties:
              tags:
                description: The tags of its instances.
                type: [array, "null"]
                items: { type: string }
                examples: [[prod]]
              meta:
                description: The metadata that queries and subsets select it by.
                type: [object, "null"]
                additionalProperties: { type: [string, "null"] }
                examples: [{ version: "2" }]
            patternProperties: *additions
            additionalProperties: false
          examples: [{ rabbitmq: { tags: [prod] } }]
      additionalProperties: true
    examples: [{ vault: { storage: raft } }]

  uses:
    description: What programs on these hosts look up through DNS. `lint` and `plan` check that it has an answer.
    type: [object, "null"]
    properties:
      services: *used_services
      queries: *used_queries
    patternProperties: *additions
    additionalProperties: false
    examples: [{ services: [redis] }]

  backup:
    description: >-
      Regular snapshots of Consul's state. The leader saves and checks them. They run with a systemd timer, or with cron
      if supervisor runs Consul. `true` turns it on and keeps inherited settings. `false` turns it off.
    type: [boolean, object, "null"]
    properties:
      every:
        description: >-
          Time between two snapshots, at least one minute. For a time of day, replace the template backup.timer.
        type: [string, "null"]
        pattern: "^([1-9][0-9]{0,4}[mh])+$"
        x-expected: whole minutes or hours, such as "30m" or "1h"
        examples: [6h]
        default: 1h
      keep:
        description: The number of snapshots that a host keeps.
        type: [integer, "null"]
        minimum: 1
        maximum: 100000
        examples: [48]
        default: 24
      dir:
        description: Directory of the snapshots on the host. Only root can read it.
        type: [string, "null"]
        examples: [/var/backups/consul]
        default: /var/lib/consul-backup
      token_file:
        description: >-
          File on the host with the ACL token for snapshots. ConsulGen creates the token and the file. Default:
          <config_dir>/backup.token.
        type: [string, "null"]
        examples: [/root/consul-backup.token]
      textfile_dir:
        description: >-
          Directory from which the node exporter reads text files. If it doesn't exist, no metrics are written.
        type: [string, "null"]
        examples: [/var/lib/node_exporter]
        default: /var/lib/prometheus/node-exporter
      after:
        description: >-
          A program and its arguments, such as an upload. It runs as root after each snapshot, without a shell and
          without the token. `${file}` is the snapshot's path. If it fails, the backup fails.
        type: [array, "null"]
        items: { type: [string, number] }
        examples: [[rclone, copy, "${file}", "remote:consul"]]
      run_on:
        description: "Which servers save snapshots: the `leader`, or `all`. Default: `all`, or `leader` with `after`."
        type: [string, "null"]
        enum: [leader, all, null]
    additionalProperties: false
    examples: [true, { every: 1h, keep: 24, dir: /var/backups/consul }]

  boolean:
    type: [boolean, string, "null"]
    pattern: '^\$\{[^}]+\}$'
    x-words: true or false

  consul:
    type: [object, "null"]
    description: How Consul is installed.
    properties:
      version:
        description: The Consul release on these hosts. It needs three numbers, because YAML reads 1.10 as 1.1.
        type: [string, "null"]
        pattern: '^([0-9]+\.[0-9]+\.[0-9]+(\+ent)?)$|\$\{'
        x-expected: a version of three numbers
        examples: ["1.8.4", "1.21.4"]
        x-rule: unsupported-version
      binary:
        description: Path of the Consul binary on the hosts, or of a link to it that `install.sh` updates.
        type: [string, "null"]
        examples: [/usr/bin/consul]
        default: /usr/local/bin/consul
      config_dir:
        description: Configuration directory. Each agent needs its own.
        type: [string, "null"]
        examples: [/etc/consul]
        default: /etc/consul.d
      config_format:
        description: >-
          Format of Consul's configuration files. Watches, and other settings that HCL can't express, are always JSON,
          in `consul-KEY.json`.
        type: [string, "null"]
        enum: [hcl, json, null]
        default: hcl
      user:
        description: User that runs the agent. setup.sh and install.sh create it if it is missing.
        type: [string, "null"]
        default: consul
      group:
        description: Group that can read the configuration. By default, it has the user's name.
        type: [string, "null"]
        default: consul
      service_manager:
        description: >-
          What runs the agent: `systemd`, `supervisor`, or the commands of another service manager. With commands, you
          provide the service's definition.
        type: [string, object, "null"]
        pattern: '^(systemd|supervisor)$|\$\{'
        x-expected: one of systemd, supervisor
        examples: [systemd, supervisor]
        properties:
          start:
            description: Starts the agent in the background. Required.
            type: [array, "null"]
            items: { type: string, pattern: '^[^\x00-\x1f\x7f-\x9f]+$', x-expected: one line of text }
            x-words: a list of a program and its arguments
            examples: [[sv, start, consul]]
          stop:
            description: Stops the agent. Required.
            type: [array, "null"]
            items: { type: string, pattern: '^[^\x00-\x1f\x7f-\x9f]+$', x-expected: one line of text }
            x-words: a list of a program and its arguments
            examples: [[sv, stop, consul]]
          pid:
            description: Prints the agent's process ID while it runs. Required.
            type: [array, "null"]
            items: { type: string, pattern: '^[^\x00-\x1f\x7f-\x9f]+$', x-expected: one line of text }
            x-words: a list of a program and its arguments
            examples: [[cat, /etc/service/consul/supervise/pid]]
          log:
            description: >-
              Prints the end of the agent's log. Only the log shows that an agent with ACLs has rejected a reload.
            type: [array, "null"]
            items: { type: string, pattern: '^[^\x00-\x1f\x7f-\x9f]+$', x-expected: one line of text }
            x-words: a list of a program and its arguments
            examples: [[tail, -n, "200", /var/log/consul/current]]
        additionalProperties: false
        default: systemd
      unit:
        description: >-
          Name of the systemd unit or supervisor program, without a suffix. Agents on the same machine need different
          names.
        type: [string, "null"]
        examples: ["consul-${node_name}"]
        default: consul
      unit_dir:
        description: Directory of the systemd unit.
        type: [string, "null"]
        examples: [/lib/systemd/system]
        default: /etc/systemd/system
      sandbox:
        description: >-
          Whether the systemd unit restricts what the agent and its checks can read, write and run. `import` turns it
          off, because the agent ran without it.
        type: [boolean, "null"]
        default: true
      install:
        description: >-
          Where the binary comes from. `download`: a deployment downloads and verifies it. `local`: it copies your file,
          from `apply --binaries DIR`. `external`: a package or an image provides it at `binary`, and a deployment only
          compares the version.
        x-expected: "`download`, `local` for your own file, or `external` for a package or an image"
        type: [string, "null"]
        enum: [download, local, external, null]
        default: download
      sha256:
        description: >-
          The checksum of the release's zip file for each architecture. Default: what the mirror's `SHA256SUMS` says.
        type: [object, "null"]
        properties:
          amd64:
            description: The SHA-256 of the zip file for amd64.
            type: [string, "null"]
            pattern: "^[0-9a-f]{64}$"
            x-expected: 64 hex digits in lower case
          arm64:
            description: The SHA-256 of the zip file for arm64.
            type: [string, "null"]
            pattern: "^[0-9a-f]{64}$"
            x-expected: 64 hex digits in lower case
        additionalProperties: false
        examples: [{ amd64: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 }]
    additionalProperties: false

  directive:
    description: The text after the directive's name. A list repeats the directive, and null removes it.
    type: [string, integer, number, boolean, array, "null"]
    items: { type: [string, integer, number, boolean] }
    x-words: a single value, or a list of them

  dns_forward:
    description: The hosts' DNS resolver. It forwards queries for Consul's names to the local agent.
    type: [string, "null"]
    enum: [systemd-resolved, dnsmasq, unbound, null]
    examples: [systemd-resolved]

  environment:
    description: The agent's environment variables, under systemd or supervisor. null removes an inherited one.
    type: [object, "null"]
    patternProperties:
      "^[A-Za-z_][A-Za-z0-9_]*$":
        description: The variable's value. It can't be a secret. Put those into `systemd.Service.EnvironmentFile`.
        type: [string, integer, number, boolean, "null"]
        x-words: a text
        x-expected: a text. For a secret, name a file on the host in `systemd.Service.EnvironmentFile`
    additionalProperties: false
    x-expected: the name of a variable, with only letters, digits and "_", and no digit at its start
    examples: [{ GOMAXPROCS: 4 }]

  duration:
    type: [string, object, "null"]
    pattern: '^([-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h)([0-9]+(\.[0-9]*)?(ns|us|µs|μs|ms|s|m|h))*|0)$|\$\{'
    patternProperties:
      "^secret$": &secret_reference
        description: Name of one of the inventory's secrets.
        type: string
    required: [secret]
    additionalProperties: false
    x-expected: a duration with its unit, such as "10s" (ns, us, ms, s, m, h)
    x-words: a duration such as "10s"

  external_machine:
    description: A machine without an agent.
    type: [object, "null"]
    properties:
      address:
        description: "Its address: IPv4, IPv6 or a DNS name."
        type: string
        examples: ["10.0.9.1"]
      registered_by:
        description: >-
          Host whose agent registers and checks its services. If that agent is down, the services count as down.
        type: string
        examples: [web1]
      services:
        description: Its services, by name, in Consul's own keys. ${address} is the machine's address.
        type: object
        additionalProperties: { $ref: "#/definitions/service" }
    x-required: [address, registered_by, services]
    additionalProperties: false
    x-type: object

  file:
    description: >-
      Your own file on a host. Its template can use the names of placeholders, such as {{ address }} and {{ vars.x }}.
      Changing it reloads no service.
    type: [object, "null"]
    properties:
      template:
        description: Path of the template, relative to this file.
        type: [string, "null"]
        examples: [motd.liquid]
      source:
        description: Path of a text file that is copied unchanged, instead of a template. It is relative to this file.
        type: [string, "null"]
        examples: [backends.ctmpl]
      text:
        description: The template itself, instead of a file.
        type: [string, "null"]
        examples: ["{{ node_name }} of {{ datacenter }}"]
      dest:
        description: Path of the file on the host.
        type: [string, "null"]
        examples: [/etc/motd]
      mode:
        description: File mode in octal digits.
        type: [string, "null"]
        pattern: "^0[0-7]{3}$"
        x-expected: four octal digits in quotes, such as "0644"
        examples: ["0755"]
        default: "0644"
      owner:
        description: Owner of the file.
        type: [string, "null"]
        examples: [consul]
        default: root
      group:
        description: Group of the file.
        type: [string, "null"]
        examples: [consul]
        default: root
    additionalProperties: false

  files:
    description: Your own files on these hosts, copied or from Liquid templates. The keys are names of your choice.
    type: [object, "null"]
    additionalProperties: { $ref: "#/definitions/file" }
    examples: [{ motd: { template: motd.liquid, dest: /etc/motd } }]

  firewall:
    description: >-
      Firewall rules that open Consul's ports to the hosts that need them. Only nftables also denies all others. The
      name of a tool is short for a block with tool.
    type: [string, object, "null"]
    properties:
      tool:
        description: The firewall on the host.
        type: [string, "null"]
        enum: [nftables, firewalld, ufw, null]
        examples: [nftables]
      allow:
        description: >-
          Additional addresses that can use a port, by Consul's name of the port. The rules don't affect other ports.
        type: [object, "null"]
        properties:
          server:
            description: Server RPC. Addresses, networks, or any.
            type: [string, array, "null"]
            items: { type: string }
          serf_lan:
            description: Gossip within the datacenter. Addresses, networks, or any.
            type: [string, array, "null"]
            items: { type: string }
          serf_wan:
            description: Gossip between datacenters. Addresses, networks, or any.
            type: [string, array, "null"]
            items: { type: string }
          http:
            description: The HTTP API. Addresses, networks, or any.
            type: [string, array, "null"]
            items: { type: string }
            examples: [[10.9.0.0/16]]
          https:
            description: The HTTPS API. Addresses, networks, or any.
            type: [string, array, "null"]
            items: { type: string }
          grpc:
            description: gRPC. Addresses, networks, or any.
            type: [string, array, "null"]
            items: { type: string }
          grpc_tls:
            description: gRPC with TLS. Addresses, networks, or any.
            type: [string, array, "null"]
            items: { type: string }
          dns:
            description: DNS. Addresses, networks, or any.
            type: [string, array, "null"]
            items: { type: string }
            examples: [[any]]
          proxies:
            description: The public ports of sidecars and gateways. Addresses, networks, or any.
            type: [string, array, "null"]
            items: { type: string }
        additionalProperties: false
        examples: [{ http: [10.9.0.0/16], dns: [any] }]
    pattern: "^(nftables|firewalld|ufw)$"
    x-expected: one of nftables, firewalld, ufw
    additionalProperties: false
    examples: [nftables, { tool: nftables, allow: { dns: [10.9.0.0/16] } }]

  gossip:
    description: >-
      Gossip encryption. It sets encrypt and encrypt_verify_* on every agent. `true` turns it on and keeps inherited
      settings. `false` turns it off.
    type: [boolean, object, "null"]
    properties:
      key:
        description: The gossip key of all datacenters. By default, the secret gossip_key.
        $ref: "#/definitions/secret_string"
      verify:
        description: >-
          Which gossip must be encrypted. To encrypt a running cluster, deploy none, then outgoing, then full to all
          hosts.
        type: [string, "null"]
        pattern: '^(full|outgoing|none)$|\$\{'
        x-expected: one of full, outgoing, none
        examples: [full, outgoing, none]
        default: full
    additionalProperties: false
    examples: [true, { key: { secret: gossip_key } }]

  hosts_from:
    description: >-
      Takes hosts from a JSON file: an export of Ansible with `group`, an output of Terraform with `output`, or else a
      map from names to addresses or variables. `consulgen init --from` sets it up for Ansible.
    type: [object, "null"]
    properties:
      file: &hosts_from_file
        description: A JSON file, relative to the file that names it. Other variables in it are never used or shown.
        type: [string, "null"]
        examples: [hosts.json]
      group:
        description: >-
          A group in the output of `ansible-inventory --list`, with its children. Patterns such as web:!db, web:&eu and
          cache-* work too.
        type: [string, "null"]
        examples: [consul_servers]
      output:
        description: An output of `terraform output -json` that maps names to addresses or objects.
        type: [string, "null"]
        examples: [consul_servers]
      where: &hosts_from_where
        description: >-
          Selects only hosts whose variables have these values. A list allows several, and null in a list stands for a
          missing variable.
        type: [object, "null"]
        additionalProperties:
          type: [string, integer, boolean, array, "null"]
          items: { type: [string, integer, boolean, "null"] }
          x-words: a value or a list of values
        examples: [{ consul_node_role: [server, bootstrap] }]
      address: &hosts_from_address
        description: >-
          The variable with a host's address. Dots lead into mappings. By default, ansible_host with group, and address
          otherwise.
        type: [string, "null"]
        examples: [private_ip]
      zone: &hosts_from_zone
        description: The variable with a host's zone.
        type: [string, "null"]
        examples: [placement.availability_zone]
      vars: &hosts_from_vars
        description: >-
          The variables that each host brings from the file, for ${vars.NAME}. They win over inherited values, and
          `hosts` wins over them. They get into Git and the bundle, so list no secret.
        type: [array, "null"]
        items: { type: string }
        examples: [[env, nodes]]
      short_names: &short_names
        description: Name each host after the part before the first dot.
        type: [boolean, "null"]
        examples: [true]
    additionalProperties: false

  hosts_from_defaults:
    description: Defaults for the hosts_from of the roles and groups below.
    type: [object, "null"]
    properties:
      file: *hosts_from_file
      where: *hosts_from_where
      address: *hosts_from_address
      zone: *hosts_from_zone
      vars: *hosts_from_vars
      short_names: *short_names
    additionalProperties: false

  integer:
    type: [integer, string, "null"]
    pattern: '^\$\{[^}]+\}$'
    x-words: a whole number

  kv:
    description: Keys of the KV store.
    type: [object, "null"]
    additionalProperties: { $ref: "#/definitions/kv_value" }
    examples: [{ billing/database: db.service.consul }]

  kv_value:
    description: The value of a key. A single value is short for a block with value.
    type: [string, number, boolean, object, "null"]
    properties:
      value:
        description: The value, as it is written.
        type: [string, number, boolean, "null"]
        examples: [db.service.consul]
      file:
        description: A text file with the value, in the directory of the inventory or below it.
        type: [string, "null"]
        examples: [settings/billing.json]
      once:
        description: True only creates the key. A deployment then never compares or deletes it.
        type: [boolean, "null"]
        examples: [true]
        default: false
    additionalProperties: false

  lint:
    description: Settings for lint.
    type: [object, "null"]
    properties:
      ignore:
        description: >-
          Rules to ignore, each with a reason. For only one finding, add "# consulgen:ignore RULE reason" to its line.
        type: [object, "null"]
        additionalProperties:
          description: The reason.
          type: string
          pattern: \S
          x-expected: a reason
        examples: [{ even-server-count: migration until May }]
      severity:
        description: Rules with another severity, and risks of plan with a higher one.
        type: [object, "null"]
        additionalProperties: { type: string, enum: [error, warning, info] }
        examples: [{ single-server: info }]
      custom:
        description: Your own rules, by name.
        type: [object, "null"]
        additionalProperties:
          description: One custom rule.
          type: [object, "null"]
          properties:
            for:
              description: What the rule checks, one at a time.
              type: string
              enum: [service, host, datacenter]
            when:
              description: A Liquid condition. The rule checks only what meets it.
              type: [string, "null"]
              examples: [host.role == "client"]
            assert:
              description: A Liquid condition that must be true. A missing or empty value is false.
              type: [string, boolean]
              examples: [service.meta.owner]
            message:
              description: The text of a finding, as a Liquid template.
              type: string
              pattern: \S
              x-expected: a message
            help:
              description: How to fix a finding, as plain text.
              type: [string, "null"]
            severity:
              description: The severity of its findings.
              type: [string, "null"]
              enum: [error, warning, info, null]
              default: error
          x-required: [for, assert, message]
          additionalProperties: false
    additionalProperties: false

  listeners:
    description: The ports that a load balancer forwards.
    type: [object, "null"]
    properties:
      servers:
        description: Ports to forward to the datacenter's servers.
        type: [array, "null"]
        items: { type: string, enum: [server, serf_lan, serf_wan, http, https, grpc, grpc_tls, dns] }
        examples: [[http, dns]]
      clients:
        description: Ports to forward to the datacenter's clients.
        type: [array, "null"]
        items: { type: string, enum: [server, serf_lan, serf_wan, http, https, grpc, grpc_tls, dns] }
        examples: [[http, dns]]
    additionalProperties: false
    patternProperties:
      \+$: { $ref: "#/definitions/addition" }

  nginx:
    description: >-
      Directives for nginx's stream servers, except dns. Those below a listener's name apply only to it, and those below
      upstream to its upstream.
    type: [object, "null"]
    properties:
      first_rule:
        description: Whether allow or deny comes first. By default, the one that the nearest level has first.
        type: string
        enum: [allow, deny]
      upstream: &upstream
        description: Directives for the upstream. server contains parameters for each of its servers.
        type: [object, "null"]
        patternProperties:
          '^[a-z_]+\+?$': { $ref: "#/definitions/directive" }
        additionalProperties: false
        examples: [{ server: max_fails=5 fail_timeout=30s }]
        x-expected: the name of an nginx directive, with only lower-case letters and "_"
    patternProperties:
      "^(?!(first_rule|upstream)$)[a-z_]+$":
        type: [string, integer, number, boolean, array, object, "null"]
        items: { type: [string, integer, number, boolean] }
        properties:
          upstream: *upstream
        patternProperties:
          '^(?!upstream$)[a-z_]+\+?$': { $ref: "#/definitions/directive" }
        additionalProperties: false
        x-expected: the name of an nginx directive, with only lower-case letters and "_"
    additionalProperties: false
    examples: [{ proxy_timeout: 15m }]
    x-expected: the name of an nginx directive or listener, with only lower-case letters and "_"

  number:
    type: [number, integer, string, "null"]
    pattern: '^\$\{[^}]+\}$'
    x-words: a number

  os_family:
    description: Whose paths nginx, unbound and supervisor use on the host. A host of the other family is an error.
    type: [string, "null"]
    enum: [debian, redhat, null]
    examples: [redhat]
    default: debian

  pool:
    description: >-
      Machines that have no name or address before they boot, in place of `hosts`. Their node names begin with the name
      of the group.
    type: [object, "null"]
    additionalProperties: false
    properties:
      size:
        description: The number of servers. Required for servers. A pool of clients can have any number of machines.
        type: [integer, "null"]
        minimum: 1
        maximum: 99
        examples: [3]
      secrets_command:
        description: >-
          A program and its arguments that print the pool's secrets. Each machine runs it as root at boot, without a
          shell.
        type: [array, "null"]
        items: { type: string }
        examples: [[vault, kv, get, -field=json, secret/consul/workers]]
      secrets_file:
        description: The file on each machine that has the pool's secrets, if there is no `secrets_command`.
        type: [string, "null"]
        default: /etc/consul-pool/secrets.json
      values_command:
        description: >-
          A program and its arguments that print a JSON object with the `values`. Each machine runs it as root at boot,
          without a shell.
        type: [array, "null"]
        items: { type: string }
        examples: [[/usr/local/bin/instance-facts]]
      values:
        description: >-
          The names of the values that `values_command` prints. Use one as `${values.NAME}`. `node_name` also becomes
          the machine's node name.
        type: [array, "null"]
        items:
          type: string
          pattern: "^[a-z][a-z0-9_]{0,30}$"
          x-expected: a name of lower-case letters, digits and `_`, such as instance_type
        examples: [[node_name, zone]]
      node_prefix:
        description: >-
          The beginning of all node names in the pool. Its token can register only such names. Default: the group's name
          and `-`.
        type: [string, "null"]
        pattern: "^[a-z0-9][a-z0-9-]{0,49}$"
        x-expected: the beginning of a DNS label in lower case, such as ip-10-0-
        examples: [ip-10-0-]
      mirror:
        description: The URL from which a machine downloads Consul, if its image lacks that version.
        type: [string, "null"]
        default: https://releases.hashicorp.com/consul

  port_set:
    description: Ports by Consul's names.
    type: object
    properties:
      server:
        description: Server RPC, TCP.
        type: integer
        minimum: -1
        maximum: 65535
      serf_lan:
        description: Gossip within the datacenter, TCP and UDP.
        type: integer
        minimum: -1
        maximum: 65535
      serf_wan:
        description: Gossip between the servers of all datacenters, TCP and UDP.
        type: integer
        minimum: -1
        maximum: 65535
      http:
        description: The HTTP API, TCP.
        type: integer
        minimum: -1
        maximum: 65535
      https:
        description: The HTTP API over TLS, TCP.
        type: integer
        minimum: -1
        maximum: 65535
      grpc:
        description: gRPC (xDS), since 1.3.0.
        type: integer
        minimum: -1
        maximum: 65535
      grpc_tls:
        description: gRPC with TLS, since 1.14.0.
        type: integer
        minimum: -1
        maximum: 65535
      dns:
        description: DNS, TCP and UDP.
        type: integer
        minimum: -1
        maximum: 65535
      sidecar_min_port:
        description: First port for sidecars.
        type: integer
        minimum: -1
        maximum: 65535
      sidecar_max_port:
        description: Last port for sidecars.
        type: integer
        minimum: -1
        maximum: 65535
      expose_min_port:
        description: First port for exposed checks.
        type: integer
        minimum: -1
        maximum: 65535
      expose_max_port:
        description: Last port for exposed checks.
        type: integer
        minimum: -1
        maximum: 65535
      proxy_min_port:
        description: First port for managed proxies, 1.2 to 1.5.
        type: integer
        minimum: -1
        maximum: 65535
      proxy_max_port:
        description: Last port for managed proxies, 1.2 to 1.5.
        type: integer
        minimum: -1
        maximum: 65535
    additionalProperties: false

  prepared_queries:
    description: Prepared queries by name.
    type: [object, "null"]
    additionalProperties: { $ref: "#/definitions/prepared_query" }
    examples: [{ db: { service: db, only_passing: true } }]

  prepared_query:
    description: A prepared query, which finds the healthy instances of a service.
    type: [object, "null"]
    properties:
      service:
        description: The service to find. Required.
        type: [string, "null"]
        examples: [db]
      only_passing:
        description: True also leaves out instances with a warning.
        type: [boolean, "null"]
        examples: [true]
        default: false
      tags:
        description: Tags that an instance must have. With ! before a tag, it must not have it.
        type: [array, "null"]
        items: { type: string }
        examples: [[primary]]
      node_meta:
        description: Metadata that the node must have.
        type: [object, "null"]
        additionalProperties: { type: [string, "null"] }
        examples: [{ rack: a }]
      service_meta:
        description: Metadata that the instance must have.
        type: [object, "null"]
        additionalProperties: { type: [string, "null"] }
        examples: [{ version: "2" }]
      near:
        description: Sorts the instances by their distance from this node, or from _agent or _ip.
        type: [string, "null"]
        examples: [_agent]
      connect:
        description: True finds the service's proxies in the mesh.
        type: [boolean, "null"]
        examples: [true]
        default: false
      failover:
        description: Where to search if the datacenter has no healthy instance.
        type: [object, "null"]
        properties:
          nearest_n:
            description: How many of the nearest datacenters to try first.
            type: [integer, "null"]
            minimum: 0
            examples: [2]
          datacenters:
            description: The datacenters to try, in this order.
            type: [array, "null"]
            items: { type: string }
            examples: [[dc2]]
          targets:
            description: The peers or datacenters to try, in this order. It excludes the other two keys.
            type: [array, "null"]
            items:
              type: object
              properties:
                peer:
                  description: A peer that exports the service.
                  type: string
                datacenter:
                  description: A federated datacenter.
                  type: string
              additionalProperties: false
            examples: [[{ peer: dc2 }]]
        additionalProperties: false
        examples: [{ datacenters: [dc2] }]
      dns:
        description: Settings of the DNS answer.
        type: [object, "null"]
        properties:
          ttl:
            description: How long resolvers may cache it.
            type: [string, "null"]
            pattern: '^(0|([0-9]+(\.[0-9]+)?(ms|s|m|h))+)$'
            x-expected: a duration such as 10s
            examples: [10s]
        additionalProperties: false
        examples: [{ ttl: 10s }]
      template:
        description: >-
          Makes it a template, which answers all names that start with its own. Write Consul's variables with two dollar
          signs, such as `$${name.suffix}`.
        type: [object, "null"]
        properties:
          regexp:
            description: A regular expression for the name. `$${match(1)}` is its first group.
            type: [string, "null"]
            examples: ["^db-(.+)$"]
          remove_empty_tags:
            description: True drops tags that are empty after Consul has filled them in.
            type: [boolean, "null"]
            examples: [true]
            default: false
        additionalProperties: false
        examples: [{ regexp: "^db-(.+)$" }]
    additionalProperties: false

  prometheus:
    description: "What Prometheus scrapes. `true` is short for `scrape_agents: true`."
    type: [boolean, object, "null"]
    properties:
      scrape_agents:
        description: >-
          True scrapes the metrics of all agents, and `servers` only those of the servers. This also enables telemetry
          on these agents.
        type: [boolean, string, "null"]
        pattern: "^servers$"
        x-expected: "`true`, `false` or `servers`"
        examples: [servers]
        default: false
      scrape_interval:
        description: Time between two scrapes.
        type: [string, "null"]
        pattern: "^([0-9]{1,9}(ms|s|m|h|d|w|y))+$"
        x-expected: a duration such as "15s"
        default: 15s
      token_file:
        description: >-
          File on the Prometheus machine with its ACL token, which ConsulGen creates. If several datacenters have
          separate ACLs, ${datacenter} in the path is replaced by the primary datacenter. null means no token. Default
          with ACLs: /etc/prometheus/consul-NAME/consul.token, or consul-${datacenter}.token there.
        type: [string, "null"]
        examples: [/etc/prometheus/consul.token]
      address:
        description: Address of the Prometheus machine, or a list. Firewalls accept it.
        type: [string, array, "null"]
        items: { type: string }
        examples: ["10.0.9.1"]
      ca_file:
        description: >-
          File on the Prometheus machine with the CA of agents that use HTTPS. Default:
          /etc/prometheus/consul-NAME/consul-ca.pem.
        type: [string, "null"]
        examples: [/etc/prometheus/consul-ca.pem]
      cert_file:
        description: File on the Prometheus machine with a client certificate, if agents require one.
        type: [string, "null"]
        examples: [/etc/prometheus/consul.pem]
      key_file:
        description: File on the Prometheus machine with the private key of that certificate.
        type: [string, "null"]
        examples: [/etc/prometheus/consul-key.pem]
      blackbox:
        description: >-
          Address and port of the blackbox exporter. It repeats the HTTP and TCP checks of services over the network,
          except those of a loopback address.
        type: [string, "null"]
        pattern: '^([A-Za-z0-9._-]+|\[[0-9a-fA-F:.]+\]):[0-9]{1,5}$'
        x-expected: an address and a port such as "127.0.0.1:9115"
        examples: ["127.0.0.1:9115"]
      jobs:
        description: Scrape jobs that find their targets in Consul, by name.
        type: [object, "null"]
        additionalProperties:
          description: >-
            One scrape job. It selects its targets with `services`, `tags` or both. Except for these, `datacenters`,
            `consul_labels`, `labels` and `meta_labels`, it has Prometheus's own keys.
            If its targets have their own label `service`, leave that
            out of `consul_labels`, or Prometheus renames theirs to `exported_service`.
          type: [object, "null"]
          properties:
            services:
              description: >-
                The names of the services to scrape. `[]` selects all services except sidecars. It also skips the
                service `consul` and Nomad's ports for RPC and gossip, unless your relabel rules set another port.
              type: [array, "null"]
              items:
                type: string
                pattern: '^[^\s,*+?|^$()\[\]\\]+$'
                x-expected: "an exact name (for a pattern, add a `keep` rule to a job with `services: []`)"
              examples: [[nomad, nomad-client]]
            tags:
              description: >-
                The job scrapes only instances that have all of these tags, which are case-sensitive. Without
                `services`, it skips sidecars, which inherit the tags of their services.
              type: [array, "null"]
              items: { type: string, pattern: '^[^\r\n]+$', x-expected: a tag of one line }
              examples: [[metrics]]
            datacenters:
              description: The datacenters in which the job finds its targets. By default, all.
              type: [array, "null"]
              items: { type: string }
              examples: [[dc1]]
            consul_labels:
              description: >-
                The labels that each target gets from Consul. `meta` stands for a label meta_KEY for each key of the
                service's meta. Leave out a label that the target's metrics have too, such as Traefik's `service`, or
                Prometheus renames theirs to `exported_service`. If your rules send several services to one address,
                leave out the labels that differ, or each sum counts that address several times.
              type: [array, "null"]
              items: { type: string, enum: [datacenter, meta, node, role, service, service_id] }
              default: [datacenter, meta, node, role, service, service_id]
              examples: [[datacenter, node]]
            metrics_path:
              description: Path of the metrics, with an optional query.
              type: [string, "null"]
              pattern: "^/[!-~]*$"
              x-expected: a path that starts with "/"
              default: /metrics
            scheme:
              description: Protocol of the targets.
              type: [string, "null"]
              enum: [http, https, null]
              default: http
            scrape_interval:
              description: Time between two scrapes of this job.
              type: [string, "null"]
              pattern: "^([0-9]{1,9}(ms|s|m|h|d|w|y))+$"
              x-expected: a duration such as "15s"
            refresh_interval:
              description: Time between two lookups of this job's services in Consul. Prometheus's default is 30s.
              type: [string, "null"]
              pattern: "^([0-9]{1,9}(ms|s|m|h|d|w|y))+$"
              x-expected: a duration such as "15s"
            allow_stale:
              description: Whether each server may answer this job's lookups, and not only the leader.
              type: [boolean, "null"]
              default: true
            labels:
              description: Labels with a constant value for all targets of this job.
              $ref: "#/definitions/prometheus_labels"
            meta_labels:
              description: >-
                Keys of a service's meta that become labels under their own names, in place of `meta` in
                `consul_labels`.
              type: [array, "null"]
              items:
                type: string
                pattern: "^(?!(consul_cluster|datacenter|instance|job|node|role|service|service_id)$)[A-Za-z][A-Za-z0-9_]*$"
                x-expected: >-
                  a label name of letters, digits and "_" that is not one of consul_cluster, datacenter, instance, job,
                  node, role, service, service_id
              examples: [[team, app]]
            relabel_configs:
              description: Relabel rules for targets. They follow the generated ones.
              type: [array, "null"]
              items: { $ref: "#/definitions/relabel_config" }
            metric_relabel_configs:
              description: Relabel rules for samples.
              type: [array, "null"]
              items: { $ref: "#/definitions/relabel_config" }
            params:
              description: Parameters of the URL, each with a list of values.
              type: [object, "null"]
              additionalProperties: { type: [array, "null"], items: { type: string } }
            fallback_scrape_protocol:
              description: Protocol of targets that send no valid content type.
              type: [string, "null"]
              enum:
                - PrometheusProto
                - OpenMetricsText0.0.1
                - OpenMetricsText1.0.0
                - PrometheusText0.0.4
                - PrometheusText1.0.0
                - null
            honor_labels:
              description: >-
                Prefer the labels of the target's metrics to those of the job. Otherwise, Prometheus gives them the
                prefix `exported_`. To avoid a clash with a label from Consul, leave it out of `consul_labels`.
              type: [boolean, "null"]
            honor_timestamps:
              description: Use the target's timestamps.
              type: [boolean, "null"]
            track_timestamps_staleness:
              description: Mark samples with timestamps as stale too.
              type: [boolean, "null"]
            enable_compression:
              description: Ask for compressed responses.
              type: [boolean, "null"]
            enable_http2: &http_enable_http2
              description: Use HTTP/2 if possible.
              type: [boolean, "null"]
            follow_redirects: &http_follow_redirects
              description: Follow HTTP redirects.
              type: [boolean, "null"]
            native_histogram_bucket_limit:
              description: Most buckets of a native histogram.
              type: [integer, "null"]
              minimum: 0
            native_histogram_min_bucket_factor:
              description: Least growth from one bucket to the next.
              type: [number, "null"]
            proxy_url: &http_proxy_url
              description: URL of a proxy, without credentials.
              type: [string, "null"]
            no_proxy: &http_no_proxy
              description: Addresses to reach without the proxy.
              type: [string, "null"]
            proxy_from_environment: &http_proxy_from_environment
              description: Take the proxy from environment variables.
              type: [boolean, "null"]
            bearer_token_file: &http_bearer_token_file
              description: File with a bearer token.
              type: [string, "null"]
            authorization: &http_authorization
              description: The header Authorization.
              type: [object, "null"]
              properties:
                type:
                  description: Its scheme.
                  type: [string, "null"]
                  default: Bearer
                credentials_file:
                  description: File with the credentials.
                  type: [string, "null"]
              additionalProperties: false
            basic_auth: &http_basic_auth
              description: HTTP basic authentication.
              type: [object, "null"]
              properties:
                username:
                  description: Name of the user.
                  type: [string, "null"]
                username_file:
                  description: File with that name.
                  type: [string, "null"]
                password_file:
                  description: File with the password.
                  type: [string, "null"]
              additionalProperties: false
            oauth2: &http_oauth2
              description: OAuth 2.0 with client credentials.
              type: [object, "null"]
              properties:
                client_id:
                  description: ID of the client.
                  type: [string, "null"]
                client_secret_file:
                  description: File with its secret.
                  type: [string, "null"]
                token_url:
                  description: URL that issues tokens.
                  type: [string, "null"]
                scopes:
                  description: Scopes to request.
                  type: [array, "null"]
                  items: { type: string }
                endpoint_params:
                  description: More parameters for that URL.
                  type: [object, "null"]
                  additionalProperties: { type: [string, "null"] }
              x-required: [client_id, token_url]
              additionalProperties: false
            http_headers: &http_headers
              description: More headers, by name.
              type: [object, "null"]
              additionalProperties:
                description: One header.
                type: [object, "null"]
                properties:
                  values:
                    description: Values that are no secrets.
                    type: [array, "null"]
                    items: { type: string }
                  files:
                    description: Files with values.
                    type: [array, "null"]
                    items: { type: string }
                additionalProperties: false
            tls_config: &http_tls_config
              description: TLS for the servers that Prometheus connects to.
              type: [object, "null"]
              properties:
                ca_file:
                  description: File with their CA.
                  type: [string, "null"]
                cert_file:
                  description: File with a client certificate.
                  type: [string, "null"]
                key_file:
                  description: File with its private key.
                  type: [string, "null"]
                server_name:
                  description: Name in their certificates.
                  type: [string, "null"]
                insecure_skip_verify:
                  description: Don't verify their certificates.
                  type: [boolean, "null"]
                min_version:
                  description: Oldest version of TLS.
                  type: [string, "null"]
                  enum: [TLS10, TLS11, TLS12, TLS13, null]
                max_version:
                  description: Newest version of TLS.
                  type: [string, "null"]
                  enum: [TLS10, TLS11, TLS12, TLS13, null]
              additionalProperties: false
            scrape_timeout: &scrape_timeout
              description: Time after which a scrape fails.
              type: [string, "null"]
              pattern: "^(?=.)([0-9]{1,9}y)?([0-9]{1,9}w)?([0-9]{1,9}d)?([0-9]{1,9}h)?([0-9]{1,9}m)?([0-9]{1,9}s)?([0-9]{1,9}ms)?$"
              x-expected: a duration such as "15s"
            scrape_protocols: &scrape_protocols
              description: Protocols to offer, the preferred one first.
              type: [array, "null"]
              items:
                type: string
                enum:
                  - PrometheusProto
                  - OpenMetricsText0.0.1
                  - OpenMetricsText1.0.0
                  - PrometheusText0.0.4
                  - PrometheusText1.0.0
            scrape_failure_log_file: &scrape_failure_log_file
              description: File for the log of failed scrapes.
              type: [string, "null"]
            body_size_limit: &body_size_limit
              description: Largest size of a response.
              type: [string, "null"]
              pattern: "^(0|[0-9]+([KMGTPE]i?)?B)$"
              x-expected: a size such as "10MB"
            sample_limit: &sample_limit
              description: Most samples of a scrape.
              type: [integer, "null"]
              minimum: 0
            target_limit: &target_limit
              description: Most targets of a job.
              type: [integer, "null"]
              minimum: 0
            label_limit: &label_limit
              description: Most labels of a sample.
              type: [integer, "null"]
              minimum: 0
            label_name_length_limit: &label_name_length_limit
              description: Longest name of a label.
              type: [integer, "null"]
              minimum: 0
            label_value_length_limit: &label_value_length_limit
              description: Longest value of a label.
              type: [integer, "null"]
              minimum: 0
            keep_dropped_targets: &keep_dropped_targets
              description: Most dropped targets to remember.
              type: [integer, "null"]
              minimum: 0
            metric_name_validation_scheme: &metric_name_validation_scheme
              description: Which names of metrics are valid.
              type: [string, "null"]
              enum: [utf8, legacy, null]
            metric_name_escaping_scheme: &metric_name_escaping_scheme
              description: How targets escape names.
              type: [string, "null"]
              enum: [allow-utf-8, underscores, dots, values, null]
            scrape_native_histograms: &scrape_native_histograms
              description: Scrape native histograms.
              type: [boolean, "null"]
            always_scrape_classic_histograms: &always_scrape_classic_histograms
              description: Also scrape the classic form of native histograms.
              type: [boolean, "null"]
            convert_classic_histograms_to_nhcb: &convert_classic_histograms_to_nhcb
              description: Convert classic histograms to native ones.
              type: [boolean, "null"]
            extra_scrape_metrics: &extra_scrape_metrics
              description: Store more metrics about each scrape.
              type: [boolean, "null"]
          additionalProperties: false
          x-type: object
        examples: [{ node-exporter: { services: [node-exporter] } }]
      alerts:
        description: Write alert rules for the cluster, with tests. A mapping turns them on and tunes them.
        type: [boolean, object, "null"]
        default: false
        properties:
          labels:
            description: Labels for all alerts, by which Alertmanager can route them.
            $ref: "#/definitions/prometheus_labels"
          rules:
            description: Changes of single alerts, by name. `false` turns an alert off.
            type: [object, "null"]
            additionalProperties:
              description: Changes of one alert, or `false` to turn it off.
              type: [boolean, object, "null"]
              properties:
                for:
                  description: How long the alert's condition must hold before it fires.
                  type: [string, "null"]
                  pattern: "^(?=[0-9])([0-6]d)?(([0-9]{1,2}|1[0-5][0-9]|16[0-7])h)?([0-9]{1,3}m)?([0-9]{1,4}s)?$"
                  x-expected: a duration below a week, such as "10m" or "1h30m"
                  examples: [10m]
                labels:
                  description: Labels for this alert. They replace those with the same name, such as `severity`.
                  $ref: "#/definitions/prometheus_labels"
              additionalProperties: false
            examples: [{ ConsulAgentDown: { for: 10m }, ConsulSlowCommit: false }]
        additionalProperties: false
      alertmanagers:
        description: >-
          The Alertmanagers that get the alerts. Each is `HOST:PORT`, or a mapping in Prometheus's own keys. `alerts`
          requires it. Write `[]` if your own configuration of Prometheus names them.
        type: [string, array, "null"]
        items: { $ref: "#/definitions/alertmanager" }
        examples: [["10.0.9.1:9093"]]
      remote_write:
        description: Remote storage that gets the samples, in Prometheus's own keys.
        type: [array, "null"]
        items: { $ref: "#/definitions/remote_write" }
        examples: [[{ url: "https://metrics.example.org/api/v1/write" }]]
      dashboard:
        description: Write a dashboard for Grafana. It requires `scrape_agents`.
        type: [boolean, "null"]
        default: false
      global:
        description: The `global` block of prometheus.yml, in Prometheus's own keys.
        type: [object, "null"]
        properties:
          scrape_interval:
            description: Overrides `prometheus.scrape_interval`.
            type: [string, "null"]
            pattern: "^(?=.)([0-9]{1,9}y)?([0-9]{1,9}w)?([0-9]{1,9}d)?([0-9]{1,9}h)?([0-9]{1,9}m)?([0-9]{1,9}s)?([0-9]{1,9}ms)?$"
            x-expected: a duration such as "15s"
          evaluation_interval:
            description: "Time between two evaluations of rules. Default: the scrape interval."
            type: [string, "null"]
            pattern: "^(?=.)([0-9]{1,9}y)?([0-9]{1,9}w)?([0-9]{1,9}d)?([0-9]{1,9}h)?([0-9]{1,9}m)?([0-9]{1,9}s)?([0-9]{1,9}ms)?$"
            x-expected: a duration such as "15s"
          rule_query_offset:
            description: How far rules look into the past.
            type: [string, "null"]
            pattern: "^(?=.)([0-9]{1,9}y)?([0-9]{1,9}w)?([0-9]{1,9}d)?([0-9]{1,9}h)?([0-9]{1,9}m)?([0-9]{1,9}s)?([0-9]{1,9}ms)?$"
            x-expected: a duration such as "15s"
          query_log_file:
            description: File for the log of queries.
            type: [string, "null"]
          external_labels:
            description: Labels for remote storage, federation and alerts.
            type: [object, "null"]
            patternProperties:
              "^[A-Za-z_][A-Za-z0-9_]*$": { type: [string, number, boolean, "null"] }
            additionalProperties: false
            x-expected: a label name of letters, digits and "_"
            examples: [{ env: prod }]
          scrape_timeout: *scrape_timeout
          scrape_protocols: *scrape_protocols
          scrape_failure_log_file: *scrape_failure_log_file
          body_size_limit: *body_size_limit
          sample_limit: *sample_limit
          target_limit: *target_limit
          label_limit: *label_limit
          label_name_length_limit: *label_name_length_limit
          label_value_length_limit: *label_value_length_limit
          keep_dropped_targets: *keep_dropped_targets
          metric_name_validation_scheme: *metric_name_validation_scheme
          metric_name_escaping_scheme: *metric_name_escaping_scheme
          scrape_native_histograms: *scrape_native_histograms
          always_scrape_classic_histograms: *always_scrape_classic_histograms
          convert_classic_histograms_to_nhcb: *convert_classic_histograms_to_nhcb
          extra_scrape_metrics: *extra_scrape_metrics
        additionalProperties: false
    additionalProperties: false

  alertmanager:
    description: >-
      An Alertmanager as `HOST:PORT`, or several in Prometheus's own keys. Discovery through Consul isn't offered,
      because it would fail together with the agent that an alert is about.
    type: [string, object]
    properties:
      static_configs:
        description: Fixed addresses.
        type: [array, "null"]
        items:
          description: A group of addresses.
          type: object
          properties:
            targets:
              description: Hosts with their ports.
              type: array
              items: { type: string }
            labels:
              description: Labels for `relabel_configs`.
              type: [object, "null"]
              additionalProperties: { type: [string, "null"] }
          x-required: [targets]
          additionalProperties: false
        examples: [[{ targets: ["10.0.9.1:9093"] }]]
      dns_sd_configs:
        description: Addresses from DNS.
        type: [array, "null"]
        items:
          description: A set of DNS names.
          type: object
          properties:
            names:
              description: Names to look up.
              type: array
              items: { type: string }
            type:
              description: Type of the records.
              type: [string, "null"]
              enum: [SRV, A, AAAA, MX, NS, null]
              default: SRV
            port:
              description: The port, unless the type is SRV.
              type: [integer, "null"]
              minimum: 1
              maximum: 65535
            refresh_interval: &refresh_interval
              description: Time between two refreshes.
              type: [string, "null"]
              pattern: "^([0-9]{1,9}(ms|s|m|h|d|w|y))+$"
              x-expected: a duration such as "15s"
          x-required: [names]
          additionalProperties: false
      file_sd_configs:
        description: Addresses from files on the Prometheus machine.
        type: [array, "null"]
        items:
          description: A set of files.
          type: object
          properties:
            files:
              description: Paths or patterns.
              type: array
              items: { type: string }
            refresh_interval: *refresh_interval
          x-required: [files]
          additionalProperties: false
      scheme:
        description: Protocol of the Alertmanagers.
        type: [string, "null"]
        enum: [http, https, null]
        default: http
      path_prefix:
        description: Path before that of the API.
        type: [string, "null"]
      api_version:
        description: Version of the API. Prometheus 3 has only v2.
        type: [string, "null"]
        enum: [v1, v2, null]
        default: v2
      timeout:
        description: Time after which sending fails.
        type: [string, "null"]
        pattern: "^([0-9]{1,9}(ms|s|m|h|d|w|y))+$"
        x-expected: a duration such as "15s"
      relabel_configs:
        description: Relabel rules for the Alertmanagers.
        type: [array, "null"]
        items: { $ref: "#/definitions/relabel_config" }
      alert_relabel_configs:
        description: Relabel rules for alerts.
        type: [array, "null"]
        items: { $ref: "#/definitions/relabel_config" }
      sigv4: &sigv4
        description: Signs requests for AWS, with the credentials of the Prometheus machine.
        type: [object, "null"]
        properties:
          region:
            description: The region.
            type: [string, "null"]
          profile:
            description: The profile in the files of AWS.
            type: [string, "null"]
          role_arn:
            description: A role to assume.
            type: [string, "null"]
        additionalProperties: false
      enable_http2: *http_enable_http2
      follow_redirects: *http_follow_redirects
      proxy_url: *http_proxy_url
      no_proxy: *http_no_proxy
      proxy_from_environment: *http_proxy_from_environment
      bearer_token_file: *http_bearer_token_file
      authorization: *http_authorization
      basic_auth: *http_basic_auth
      oauth2: *http_oauth2
      http_headers: *http_headers
      tls_config: *http_tls_config
    additionalProperties: false

  remote_write:
    description: A remote storage, in Prometheus's own keys.
    type: object
    properties:
      url:
        description: Where Prometheus sends the samples, without credentials.
        type: string
        pattern: '^https?://[^/\s]\S*$'
        x-expected: a URL that starts with "http://" or "https://"
        examples: ["https://metrics.example.org/api/v1/write"]
      name:
        description: A unique name, for metrics and the log.
        type: [string, "null"]
      remote_timeout:
        description: Time after which a request fails.
        type: [string, "null"]
        pattern: "^([0-9]{1,9}(ms|s|m|h|d|w|y))+$"
        x-expected: a duration such as "15s"
      headers:
        description: More headers by name, without credentials.
        type: [object, "null"]
        additionalProperties: { type: [string, number, "null"] }
      write_relabel_configs:
        description: Relabel rules for the samples.
        type: [array, "null"]
        items: { $ref: "#/definitions/relabel_config" }
      protobuf_message:
        description: Version of the protocol.
        type: [string, "null"]
        enum: [prometheus.WriteRequest, io.prometheus.write.v2.Request, null]
      send_exemplars:
        description: Send exemplars too.
        type: [boolean, "null"]
      send_native_histograms:
        description: Send native histograms too.
        type: [boolean, "null"]
      round_robin_dns:
        description: Choose a random address of the host for each connection.
        type: [boolean, "null"]
      queue_config:
        description: Settings of the queue, such as `max_shards`.
        type: [object, "null"]
        additionalProperties: { type: [string, number, boolean, "null"] }
      metadata_config:
        description: Settings for the metadata of metrics, such as `send`.
        type: [object, "null"]
        additionalProperties: { type: [string, number, boolean, "null"] }
      sigv4: *sigv4
      enable_http2: *http_enable_http2
      follow_redirects: *http_follow_redirects
      proxy_url: *http_proxy_url
      no_proxy: *http_no_proxy
      proxy_from_environment: *http_proxy_from_environment
      bearer_token_file: *http_bearer_token_file
      authorization: *http_authorization
      basic_auth: *http_basic_auth
      oauth2: *http_oauth2
      http_headers: *http_headers
      tls_config: *http_tls_config
    x-required: [url]
    additionalProperties: false

  relabel_config:
    description: A relabel rule, in Prometheus's own keys.
    type: object
    properties:
      source_labels:
        description: Labels whose values are joined.
        type: [array, "null"]
        items: { type: string }
      separator:
        description: Text between these values.
        type: [string, "null"]
      regex:
        description: Regular expression in the syntax of RE2.
        type: [string, number, boolean, "null"]
      modulus:
        description: Divisor for `hashmod`.
        type: [integer, "null"]
        minimum: 1
      target_label:
        description: Label that gets the result.
        type: [string, "null"]
      replacement:
        description: The result, with groups such as $1.
        type: [string, number, boolean, "null"]
      action:
        description: What the rule does.
        type: [string, "null"]
        enum:
          - replace
          - keep
          - drop
          - keepequal
          - dropequal
          - hashmod
          - labelmap
          - labeldrop
          - labelkeep
          - lowercase
          - uppercase
          - null
        default: replace
    additionalProperties: false

  risk:
    description: An accepted risk.
    type: object
    properties:
      accept:
        description: Name of the risk in the output of plan.
        x-expected: the name of a risk that `consulgen explain` lists
        type: string
      hosts:
        description: "Hosts for which the risk is accepted. They can contain ranges. Default: all hosts."
        type: [array, "null"]
        items: { type: string }
      reason:
        description: Why you accept the risk.
        type: string
        pattern: \S
        x-expected: a reason
      until:
        description: The last day of the acceptance.
        type: [string, "null"]
        pattern: "^[0-9]{4}-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])$"
        x-expected: a date such as 2027-01-31
    required: [accept, reason]
    additionalProperties: false

  secret:
    description: Where a secret comes from. It needs exactly one source.
    type: object
    properties:
      env:
        description: An environment variable, which `consulgen secrets` reads.
        type: string
        pattern: "^(?!(PATH|UID|EUID|PPID|PWD|OLDPWD|HOME|USER|SHELL|SHLVL|IFS|LANG|LC_ALL|TERM|HOSTNAME|RANDOM|SECONDS|LINENO)$)([A-Z]|[a-z_][a-z0-9_]*[A-Z])[A-Za-z0-9_]*$"
        x-expected: a variable name with a capital letter, of letters, digits and "_", that the shell doesn't use itself
        examples: [CONSUL_GOSSIP_KEY]
      command:
        description: >-
          A program with its arguments that prints the secret, such as sops, pass or vault. Only `consulgen secrets`
          runs it, in the directory of this file and without a shell.
        type: array
        items: { type: string }
        examples: [[pass, show, consul/gossip]]
      file:
        description: A file on the host. The path can contain placeholders such as ${node_name}.
        type: string
        pattern: '^/([A-Za-z0-9._@+,=:/ -]|\$\{[A-Za-z0-9_.]+\})+$'
        x-expected: >-
          an absolute path on the hosts, of letters, digits, spaces and "._@+,=:-". For a file on your own machine, use
          `command: [cat, FILE]` instead
        examples: [/etc/consul.d/mgmt.token, "/etc/consul.d/${node_name}.token"]
      value:
        description: The secret itself. It ends up in the bundle and in Git, so lint warns about it.
        type: string
    additionalProperties: false

  secret_string:
    type: [string, object, "null"]
    patternProperties:
      "^secret$": *secret_reference
    required: [secret]
    additionalProperties: false
    x-words: "{ secret: name }"
    x-secret: "yes"
    defaultSnippets: [{ label: "{ secret: name }", body: { secret: $1 } }]

  # Only its own keys. The generator adds those of Consul.
  service:
    properties:
      loop:
        description: >-
          A list, or a variable with one. The service gets an instance for each item, which is ${item} or ${item.KEY}.
          Only below `services`.
        type: [array, string, "null"]
        pattern: '^\$\{[^}]+\}$'
        x-words: a list or a placeholder for one
        examples: ["${vars.instances}", [blue, green]]
      managed:
        description: >-
          False says that another tool installs the service's file. The agent's token may register it, and lint, the
          plan and Prometheus know it. Only below `services`.
        type: [boolean, string, "null"]
        pattern: '^\$\{[^}]+\}$'
        x-words: true or false
        examples: [false]

  services:
    description: Services that each of these agents registers, by id, in Consul's own keys.
    type: [object, "null"]
    additionalProperties: { $ref: "#/definitions/service" }
    examples:
      - node-exporter:
          port: 9100
          tags: [node-exporter]
          check: { http: "http://${address}:9100/metrics", interval: 10s }

  ssh:
    description: How the generated Ansible inventory reaches the host. If you pass your own inventory, that decides.
    type: [object, "null"]
    properties:
      user:
        description: "A user who can use sudo. Default: what SSH chooses."
        type: [string, "null"]
        examples: [deploy]
      host:
        description: "The address or name for SSH. Default: the host's address."
        type: [string, "null"]
        examples: ["${node_name}.example.org"]
    additionalProperties: false
    examples: [{ user: deploy }]

  string:
    type: [string, object, "null"]
    patternProperties:
      "^secret$": *secret_reference
    required: [secret]
    additionalProperties: false
    x-words: a string

  string_map:
    type: [object, string, "null"]
    pattern: '^\$\{[^}]+\}$'
    additionalProperties: { $ref: "#/definitions/string" }
    x-words: a mapping of strings

  site:
    description: >-
      An HTTP site of nginx for the web UI and the API. On an agent's host, it forwards to that agent, and turns on its
      UI. On a load balancer, it forwards to the agents of the https or http listener.
    type: [object, "null"]
    properties:
      server_name:
        description: The site's DNS name, or a list of them. It is required, unless listen has default_server.
        type: [string, array, "null"]
        items: { type: string }
        examples: [consul.example.org]
      listen:
        description: >-
          The port, optionally followed by default_server. By default, it is 443 with a certificate, and otherwise 80.
        type: [integer, string, "null"]
        examples: [8443, 80 default_server]
      ssl_certificate:
        description: Your certificate file on the host. It turns on HTTPS, and adds a redirect from port 80.
        type: [string, "null"]
        examples: [/etc/ssl/certs/consul.pem]
      ssl_certificate_key:
        description: The file on the host with the certificate's key.
        type: [string, "null"]
        examples: [/etc/ssl/private/consul.key]
      ssl_protocols:
        description: >-
          The versions of TLS that callers may use. nginx takes them from the default server of a port, so on a shared
          port add default_server to `listen`.
        type: [array, "null"]
        items: { type: string, enum: [TLSv1.2, TLSv1.3] }
        default: [TLSv1.2, TLSv1.3]
        examples: [[TLSv1.3]]
      auth_basic_user_file:
        description: Your htpasswd file on the host. Callers must then send one of its passwords.
        type: [string, "null"]
        examples: [/etc/nginx/consul.htpasswd]
      allow:
        description: The addresses and networks that may use the site. By default, everyone may.
        type: [string, array, "null"]
        items: { type: string }
        examples: [[10.9.0.0/16]]
      deny_paths:
        description: The site rejects each request whose path starts with one of these.
        type: [string, array, "null"]
        items: { type: string }
        examples: [[/v1/agent/]]
      include:
        description: Your own files on the host with directives for the site's server block, such as single sign-on.
        type: [string, array, "null"]
        items: { type: string }
        examples: [[/etc/nginx/snippets/sso.conf]]
    additionalProperties: false

  strings:
    type: [array, string, "null"]
    pattern: '^\$\{[^}]+\}$'
    items: { $ref: "#/definitions/string" }
    x-words: a list of strings

  prometheus_labels:
    description: Labels with constant values, by name.
    type: [object, "null"]
    patternProperties:
      "^(?!__|(alertname|consul_cluster|datacenter|instance|job|node|service)$)[A-Za-z_][A-Za-z0-9_]*$":
        type: [string, integer, boolean, "null"]
        pattern: '^(?!.*\{\{).+$'
        x-expected: a constant text of one line, without "{{", and in quotes if it looks like a decimal
    additionalProperties: false
    x-expected: >-
      a label name of letters, digits and "_" that is not one of alertname, consul_cluster, datacenter, instance, job,
      node, service
    examples: [{ team: platform }]

  supervisor:
    description: Options for the generated supervisor program. conf_dir is the directory of its file.
    type: [object, "null"]
    properties:
      conf_dir:
        description: >-
          Directory of the program's file on the host. Files in /etc/supervisord.d (Red Hat) end with .ini, others with
          .conf. Default: `/etc/supervisor/conf.d`, or `/etc/supervisord.d` with `os_family: redhat`.
        type: [string, "null"]
        examples: [/etc/supervisord.d]
    patternProperties:
      '^(?!conf_dir$)[a-z_]+\+?$': { $ref: "#/definitions/directive" }
    additionalProperties: false
    examples: [{ startsecs: 5 }]
    x-expected: a supervisord option with only lower-case letters and "_", such as `startsecs`

  systemd:
    description: >-
      Directives for the generated systemd unit, by section. Paths, dependencies, variables and extra commands are added
      to the unit's own, and other directives replace them. A list repeats a directive, and null removes it. A nearer
      level replaces an inherited directive, unless its key ends with `+`.
    type: [object, "null"]
    patternProperties:
      "^[A-Za-z][A-Za-z0-9-]*$":
        type: [object, "null"]
        patternProperties:
          '^[A-Za-z][A-Za-z0-9-]*\+?$': { $ref: "#/definitions/directive" }
        additionalProperties: false
        x-expected: the name of a systemd directive, with only letters, digits and "-"
    additionalProperties: false
    x-expected: the name of a systemd section, in letters, digits and "-"
    examples: [{ Service: { LimitNOFILE: 131072 } }]

  tls:
    description: >-
      TLS between agents. It sets the right keys for each agent's role and release. `true` turns it on and keeps
      inherited settings. `false` turns it off.
    type: [boolean, object, "null"]
    properties:
      ca:
        description: "File with the CA's certificate on the hosts. Default: <config_dir>/tls/ca.pem."
        type: [string, "null"]
        examples: [/etc/consul.d/tls/ca.pem]
      cert:
        description: "File with the agent's certificate. Default: <config_dir>/tls/agent.pem."
        type: [string, "null"]
        examples: [/etc/consul.d/tls/agent.pem]
      key:
        description: "File with the certificate's private key. Default: <config_dir>/tls/agent-key.pem."
        type: [string, "null"]
        examples: [/etc/consul.d/tls/agent-key.pem]
      certificates:
        description: >-
          generated: `consulgen secrets` creates the CA and certificates, or takes your own CA from `--from DIR`.
          external: another program, such as Vault's agent, keeps the three files on the hosts, and nothing creates or
          replaces them.
        type: [string, "null"]
        pattern: "^(generated|external)$"
        x-expected: one of generated, external
        examples: [generated, external]
        default: generated
      names:
        description: >-
          More DNS names and IP addresses for the agent's certificate. With `certificates: external`, they say which
          names your certificates have, and Prometheus verifies the first one instead of the agent's address.
        type: [array, string, "null"]
        pattern: '^\$\{[^}]+\}$'
        items: { $ref: "#/definitions/string" }
        x-words: a list of DNS names and IP addresses
        examples: [[consul.service.consul, consul.example.org]]
      clients:
        description: >-
          Where clients get their certificates: from files, or from the servers with auto_encrypt (Consul 1.5.2 and
          later).
        type: [string, "null"]
        pattern: '^(files|auto_encrypt)$|\$\{'
        x-expected: one of files, auto_encrypt
        examples: [files, auto_encrypt]
        default: files
      verify:
        description: >-
          full: agents check the servers' certificates and names, and servers require certificates from agents.
          outgoing: only agents check. none: nobody checks. To enable TLS in a running cluster, deploy none, then
          outgoing, then full.
        type: [string, "null"]
        pattern: '^(full|outgoing|none)$|\$\{'
        x-expected: one of full, outgoing, none
        examples: [full, outgoing, none]
        default: full
      https:
        description: >-
          Offer the API over HTTPS on port 8501. Plain HTTP is then available only on the host itself. Callers need no
          certificate. Default: `false`, or `true` on agents with `ui`.
        $ref: "#/definitions/boolean"
    patternProperties:
      '^names\+$': { $ref: "#/definitions/addition" }
    additionalProperties: false
    examples: [true, { https: true }]

  ui:
    description: >-
      The web UI, over HTTPS if the agents have TLS. At the top or on a datacenter, it is for the servers. `true` turns
      it on and keeps inherited settings. `false` turns it off.
    type: [boolean, object, "null"]
    properties:
      allow:
        description: >-
          Addresses and networks that the firewall lets through to the web UI, or any. They can use the whole HTTP API.
        type: [string, array, "null"]
        items: { type: string }
        examples: [[10.9.0.0/16]]
    additionalProperties: false
    examples: [true, { allow: [10.9.0.0/16] }]
