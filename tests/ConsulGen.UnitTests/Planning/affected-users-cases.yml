# The cases of AffectedUserTests. Each edits affected-users.yml, in all places that match:
#   delete_line  deletes the lines that start with this text
#   delete       deletes this text
#   replace      replaces this text by that of `with`

# The plan is blocked. `rule` reports an error that contains `message`.
blocked:
  the only primary is removed, so a prepared query finds nothing:
    edits:
      - delete_line: 'sql1:'
    rule: lookup-broken
    message: '`writer.query.consul` in east finds nothing (1 -> 0 instances)'
  the only primary is removed, and a key names its query:
    edits:
      - delete_line: 'sql1:'
    rule: lookup-broken
    message: 'The key `store/database` names it.'
  the tag that a prepared query needs is renamed:
    edits:
      - replace: 'sql, tags: [primary]'
        with: 'sql, tags: [main]'
    rule: lookup-broken
    message: 'has the tag `main`'
  a relabel rule drops all targets of a scrape job:
    edits:
      - replace: '[metrics] }'
        with: '[metrics], relabel_configs: [{ source_labels: [__meta_consul_service], regex: x, action: keep }] }'
    rule: lookup-broken
    message: 'drop each service that it selects'
  the only host of a subset is removed:
    edits:
      - delete_line: 'canary1:'
    rule: lookup-broken
    message: 'The service `front` on front[1:4] calls it.'
  the filter of a subset has a typo:
    edits:
      - replace: 'track == next'
        with: 'track == nxt'
    rule: lookup-broken
    message: 'The subset `next` of `cart`'
  an upstream names a missing service:
    edits:
      - replace: 'destination_name: cart'
        with: 'destination_name: carts'
    rule: lookup-broken
    message: 'no service `carts`'
  the target of an upstream loses its sidecar:
    edits:
      - delete: ', connect: { sidecar_service: {} }'
    rule: lookup-broken
    message: '`cart` has no sidecar'
  all Vault hosts are removed:
    edits:
      - delete_line: '"vault[1:3]"'
    rule: lookup-broken
    message: 'A program on front[1:4] uses it.'
  the only Patroni replica is removed:
    edits:
      - replace: '[1:2]'
        with: '[1:1]'
    rule: lookup-broken
    message: '`replica.pg.service.consul`'
  Patroni stops registering its service:
    edits:
      - replace: 'scope: pg'
        with: 'scope: pg, register_service: false'
    rule: lookup-broken
    message: 'no service `pg`'
  an app registers another tag than its users look up:
    edits:
      - replace: 'tags: [prod]'
        with: 'tags: [live]'
    rule: lookup-broken
    message: '`prod.queue.service.consul`'
  a pool in another datacenter loses the service:
    edits:
      - replace: 'pool: {}, traits: [cache]'
        with: 'pool: {}'
    rule: lookup-broken
    message: '`memcached` has no instance in west'
  a prepared query that hosts use is deleted:
    edits:
      - delete_line: 'cache: { service:'
    rule: lookup-broken
    message: 'no such prepared query'
  a key that an app reads is deleted:
    edits:
      - delete_line: 'store/limits:'
    rule: lookup-broken
    message: 'The app `store` on front[1:4] uses it.'
  a key that an app reads is no longer valid JSON:
    edits:
      - replace: '50 }'
        with: '50, }'
    rule: key-value-damaged
    message: 'isn''t valid JSON. The app `store` on front[1:4] uses it.'
  an app loses the policy for its key:
    edits:
      - replace: '[find, store]'
        with: '[find]'
    rule: lookup-broken
    message: 'lacks `read` on `key "store/limits"`'
  a policy no longer reads the nodes of the instances:
    edits:
      - delete: 'node_prefix: { "": read }, '
    rule: lookup-broken
    message: 'lacks `read` on the nodes of the instances'

# The plan has no error. `rule` reports a warning that contains `message`.
warned:
  the only local instance is removed, so a query fails over:
    edits:
      - delete_line: 'cache1:'
    rule: lookup-degraded
    message: 'fails over to `memcached` on spare'
  a prepared query loses its failover:
    edits:
      - delete: ', failover: { datacenters: [west] }'
    rule: lookup-degraded
    message: 'can no longer fail over'
  a prepared query loses its tag, and returns the replica too:
    edits:
      - replace: 'sql, tags: [primary]'
        with: 'sql'
    rule: lookup-degraded
    message: 'will return `sql` on sql2'
  all instances get the tag primary:
    edits:
      - replace: 'port: 5432,'
        with: 'port: 5432, tags: [primary],'
    rule: lookup-degraded
    message: 'more than one `primary`'
  a key names a port that the instances lack:
    edits:
      - replace: 'consul:5432'
        with: 'consul:5433'
    rule: lookup-degraded
    message: 'don''t listen on port 5433'
  a key names a missing prepared query:
    edits:
      - replace: 'writer.query'
        with: 'writers.query'
    rule: lookup-broken
    message: 'The key `store/database` names it.'
  the weights of a splitter change places:
    edits:
      - replace: '95, service_subset: stable }, { weight: 5'
        with: '5, service_subset: stable }, { weight: 95'
    rule: lookup-degraded
    message: '95%'
  a service loses the tag of a scrape job:
    edits:
      - replace: '81, tags: [metrics]'
        with: '81, tags: [pci]'
    rule: lookup-degraded
    message: 'no longer finds `cart`. The scrape job `apps` uses it.'
  a service loses the tag of Traefik:
    edits:
      - delete: 'traefik.enable=true, '
    rule: lookup-broken
    message: 'The app `traefik` on edge1 uses it.'
  the only Traefik host is removed:
    edits:
      - delete_line: 'edge1:'
    rule: app-removed
    message: 'The app `traefik` loses its access'
  all scrape jobs are deleted:
    edits:
      - delete_line: 'jobs:'
    rule: monitoring-removed
    message: 'no longer scrapes `cart` and `front`'
  a longer prefix takes away a part of an app's write access:
    edits:
      - replace: 'ledger/: write'
        with: 'ledger/: write, ledger/n: read'
    rule: rights-lost
    message: 'The app `ledger` will lose `write`'
  a login can only read what it wrote:
    edits:
      - replace: 'store/: write'
        with: 'store/: read'
    rule: rights-lost
    message: 'A login with `git` will lose `write`'
  a policy can read the keys of Vault:
    edits:
      - replace: 'store/: read'
        with: 'store/: read, vault/core: read'
    rule: rights-widened
    message: 'belongs to the app `vault`'
  an app can write the keys of a login:
    edits:
      - replace: 'policies: [ledger]'
        with: 'policies: [ledger, release]'
    rule: rights-widened
    message: 'belongs to a login with `git`'
  a binding rule loses its selector:
    edits:
      - delete: 'selector: value.repo == store, '
    rule: rights-widened
    message: 'has no selector'
  an intention no longer allows POST:
    edits:
      - replace: '[GET, POST]'
        with: '[GET, PUT]'
    rule: mesh-traffic-denied
    message: 'The service `front` will lose access to `POST /v1/*` of `cart`'
  an intention loses its denied path:
    edits:
      - delete_line: '- { action: deny'
    rule: mesh-traffic-allowed
    message: 'The service `cart` will accept `GET /v1/admin*`'
  an intention allows all methods:
    edits:
      - delete: ', methods: [GET, POST]'
    rule: mesh-traffic-allowed
    message: 'will accept `/v1/*` from `front`'
  an upstream gets another local port:
    edits:
      - replace: 'local_bind_port: 9000'
        with: 'local_bind_port: 9001'
    rule: upstream-changed
    message: 'can no longer reach `cart` on port 9000'
  Prometheus gets an address that the firewall doesn't allow:
    edits:
      - replace: '  address: 10.1.9.1'
        with: '  address: 10.1.9.11'
    rule: caller-locked-out
    message: 'Prometheus at 10.1.9.1 can no longer reach'
  the firewall allows DNS from a smaller network:
    edits:
      - replace: '10.8.0.0/24'
        with: '10.8.0.0/25'
    rule: caller-locked-out
    message: 'Callers from `10.8.0.0/24`'
  a host opens a port that the firewall blocks:
    edits:
      - replace: '10.1.3.2,'
        with: '10.1.3.2, agent: { ports: { grpc: 8502 } },'
    rule: caller-locked-out
    message: 'no rule for another machine'
  a service gets a new port, and its check keeps the old one:
    edits:
      - replace: 'port: 11211'
        with: 'port: 11212'
    rule: check-mismatched
    message: 'its check connects to port 11211'
  the check of all instances connects to one host:
    edits:
      - replace: 'localhost:5432'
        with: '10.1.3.1:5432'
    rule: check-mismatched
    message: 'connects to another address'
  the timeout of a check has the wrong unit:
    edits:
      - replace: 'timeout: 2s'
        with: 'timeout: 2ms'
    rule: value-implausible
    message: 'far shorter than usual'
  a check tolerates hundreds of failures:
    edits:
      - replace: 'timeout: 2s'
        with: 'failures_before_critical: 500'
    rule: value-implausible
    message: 'far more than usual'
  the memory limit of an agent has the wrong unit:
    edits:
      - replace: '10.1.3.2,'
        with: '10.1.3.2, systemd: { Service: { MemoryMax: 2M } },'
    rule: value-implausible
    message: 'far less than usual'
  systemd no longer restarts an agent:
    edits:
      - replace: '10.1.3.2,'
        with: '10.1.3.2, systemd: { Service: { Restart: ''no'' } },'
    rule: protection-removed
    message: 'stay down after a crash'
  backups go to /tmp:
    edits:
      - replace: '{ after:'
        with: '{ dir: /tmp/consul, after:'
    rule: protection-removed
    message: 'that a reboot empties'
  an upstream listens on all addresses:
    edits:
      - replace: 'port: 9000'
        with: 'port: 9000, local_bind_address: 0.0.0.0'
    rule: protection-removed
    message: 'let other machines call'
  a binding rule needs a claim that is no longer mapped:
    edits:
      - replace: 'repo: repo'
        with: 'repo: project'
    rule: settings-disagree
    message: 'needs `value.repo` for a binding rule'
  an auth method accepts any audience:
    edits:
      - delete: 'BoundAudiences: [consul], '
    rule: rights-widened
    message: 'loses `BoundAudiences`'
  a sidecar forwards to another port than the service has:
    edits:
      - replace: 'service: {}'
        with: 'service: { proxy: { local_service_port: 82 } }'
    rule: settings-disagree
    message: 'sends calls to port 82'
  a tag sends Traefik to another port than the service has:
    edits:
      - replace: '=true,'
        with: '=true, traefik.http.services.a.loadbalancer.server.port=88,'
    rule: settings-disagree
    message: 'Traefik to port 88'
  a check becomes an alias of a missing service:
    edits:
      - replace: 'tcp: "localhost:5432", interval: 10s'
        with: 'alias_service: sq'
    rule: settings-disagree
    message: 'follows `sq`'
  a TCP check becomes a TTL check:
    edits:
      - replace: 'tcp: "localhost:5432", interval:'
        with: 'ttl:'
    rule: check-mismatched
    message: 'only a TTL check'
  a service loses its port:
    edits:
      - delete: 'port: 11211, '
    rule: check-mismatched
    message: 'loses its port'
  a service gets a loopback address:
    edits:
      - replace: 'port: 11211,'
        with: 'port: 11211, address: 127.0.0.1,'
    rule: check-mismatched
    message: 'gets a loopback address'
  the check of an external service connects to localhost:
    edits:
      - replace: '10.1.10.1:25'
        with: 'localhost:25'
    rule: check-mismatched
    message: 'connects to another address'
  a duration in a key loses its unit:
    edits:
      - replace: 'wait: 30s'
        with: 'wait: 30'
    rule: key-value-damaged
    message: 'had a duration'
  a duration in a key gets another unit:
    edits:
      - replace: 'wait: 30s'
        with: 'wait: 30ms'
    rule: value-implausible
    message: 'far from its old 30s'
  the selector of a binding rule is inverted:
    edits:
      - replace: 'repo == store'
        with: 'repo != store'
    rule: rights-widened
    message: 'Others who can log in'
  the inventory writes a key of Patroni:
    edits:
      - replace: 'store/wait:'
        with: 'service/pg/leader:'
    rule: settings-disagree
    message: 'The app `patroni` keeps its own data in the key'
  the inventory writes a key of Vault:
    edits:
      - replace: 'store/wait:'
        with: 'vault/core/lock:'
    rule: settings-disagree
    message: 'The app `vault` keeps its own data in the key'
  an app can create sessions only on other nodes:
    edits:
      - replace: '"": write'
        with: 'db: write'
    rule: settings-disagree
    message: 'not on each of its own hosts'
  a key that an app changes loses once:
    edits:
      - delete: ', once: true'
    rule: key-value-damaged
    message: 'loses `once`'
  backups are no longer uploaded:
    edits:
      - replace: '{ after: [upload, "${file}"] }'
        with: 'true'
    rule: protection-removed
    message: 'no longer run `backup.after`'
  an agent restarts under an app with sessions:
    edits:
      - replace: '10.1.7.1,'
        with: '10.1.7.1, agent: { log_json: true },'
    rule: app-interrupted
    message: 'ledger on ledger1 will lose its sessions'

# The plan is safe, and no rule warns.
safe:
  a replica that nobody looks up is removed:
    edits:
      - delete_line: 'sql2:'
  a service shrinks from four to two instances:
    edits:
      - replace: '[1:4]'
        with: '[1:2]'
  a service grows from four to nine instances:
    edits:
      - replace: '[1:4]'
        with: '[1:9]'
  a service and its check get a new port together:
    edits:
      - replace: '11211'
        with: '11212'
  a new host replaces the primary:
    edits:
      - replace: 'sql1: { address: 10.1.3.1'
        with: 'sql3: { address: 10.1.3.3'
  one of three Vault hosts is replaced:
    edits:
      - replace: 'vault[1:3]'
        with: 'vault[2:4]'
      - replace: '5.[1:3]'
        with: '5.[2:4]'
  a splitter gives both subsets half:
    edits:
      - replace: 'weight: 95'
        with: 'weight: 50'
      - replace: 'weight: 5,'
        with: 'weight: 50,'
  the host of a subset is removed with its weight:
    edits:
      - delete_line: 'canary1:'
      - replace: 'weight: 95'
        with: 'weight: 100'
      - replace: 'weight: 5,'
        with: 'weight: 0,'
  a policy is renamed everywhere:
    edits:
      - replace: 'release'
        with: 'publish'
  the token of a person is deleted:
    edits:
      - delete: ', ben: { roles: [staff] }'
  a person gets a token with an existing role:
    edits:
      - replace: 'ben:'
        with: 'eve: { roles: [ci] }, ben:'
  an intention allows one more method:
    edits:
      - replace: '[GET, POST]'
        with: '[GET, POST, PUT]'
  an intention allows one more path:
    edits:
      - replace: 'permissions:'
        with: "permissions:\n          - { action: allow, http: { path_exact: /health } }"
  a scrape job adds a label:
    edits:
      - replace: 'apps: { tags: [metrics]'
        with: 'apps: { tags: [metrics], relabel_configs: [{ target_label: env, replacement: prod }]'
  Prometheus and its host get a new address together:
    edits:
      - replace: '10.1.9.1'
        with: '10.1.9.2'
  users drop a lookup, and read a wider prefix:
    edits:
      - delete: 'active.vault, '
      - replace: 'keys: [store/limits]'
        with: 'keys: [store/]'

# The plan has no error, and lists `subject` as not checked. Both inventories have the edits of `setup`.
not_checked:
  a host is removed from a subset whose filter is unknown:
    setup:
      - replace: 'track == next'
        with: 'track matches ne'
    edits:
      - delete_line: 'canary1:'
    subject: 'the subset `next` of `cart`'
  an agent that can run Nomad's jobs is removed:
    setup:
      - replace: '10.1.9.1 }'
        with: '10.1.9.1, apps: { nomad-client: {} } }'
    edits:
      - delete_line: 'monitor1:'
    subject: 'the removed agent'
  an agent joins through a DNS name:
    edits:
      - replace: '10.1.3.2,'
        with: '10.1.3.2, agent: { retry_join: [consul.example.org] },'
    subject: 'retry_join'
  a number changes in the JSON of a key:
    edits:
      - replace: '50 }'
        with: '5 }'
    subject: 'key store/limits'

# Of the rules about look-ups, `lint` reports only `rule`. Without `rule`, it reports none.
linted:
  the unchanged inventory: {}
  a host uses a tag that Vault lacks:
    edits:
      - replace: 'active.vault'
        with: 'leader.vault'
    rule: lookup-finds-nothing
  a host uses a tag that Vault lacks, although Nomad runs jobs:
    edits:
      - replace: 'active.vault'
        with: 'leader.vault'
      - replace: '10.1.9.1 }'
        with: '10.1.9.1, apps: { nomad-client: {} } }'
    rule: lookup-finds-nothing
  a host uses a service in a datacenter that lacks it:
    edits:
      - replace: 'active.vault'
        with: 'vault@west'
    rule: lookup-finds-nothing
  a host uses a service in a missing datacenter:
    edits:
      - replace: 'active.vault'
        with: 'vault@north'
    rule: lookup-finds-nothing
  a host uses a missing service:
    edits:
      - replace: 'active.vault'
        with: 'search'
    rule: lookup-finds-nothing
  a host uses a missing prepared query:
    edits:
      - replace: 'queries: [cache]'
        with: 'queries: [cash]'
    rule: lookup-finds-nothing
  a prepared query names a service that its datacenter lacks:
    edits:
      - replace: 'service: memcached'
        with: 'service: sql'
    rule: lookup-finds-nothing
  a subset with a weight has no host:
    edits:
      - delete_line: 'canary1:'
    rule: lookup-finds-nothing
  Nomad's jobs can register the missing service:
    edits:
      - replace: 'active.vault'
        with: 'search'
      - replace: '10.1.9.1 }'
        with: '10.1.9.1, apps: { nomad-client: {} } }'
  an administrator can register the missing service:
    edits:
      - replace: 'active.vault'
        with: 'search'
      - replace: 'ann: { roles: [staff] }'
        with: 'ann: { policies: [global-management] }'
  an unmanaged host can register the missing service:
    edits:
      - replace: 'active.vault'
        with: 'search'
      - replace: '10.1.3.2,'
        with: '10.1.3.2, managed: false,'
  a subset with an unknown filter can have hosts:
    edits:
      - delete_line: 'canary1:'
      - replace: 'track == next'
        with: 'track matches ne'
  a program can write the missing key:
    edits:
      - replace: 'keys: [store/limits]'
        with: 'keys: [store/unset]'
  anyone can register the missing service:
    edits:
      - replace: 'active.vault'
        with: 'search'
      - replace: "\nacl:"
        with: "\nacl:\n  default_policy: allow"
    rule: undeclared-service
  an app uses a key that its policies don't cover:
    edits:
      - replace: 'keys: [store/limits]'
        with: 'keys: [ledger/]'
    rule: lookup-denied
  DNS has no token:
    edits:
      - replace: "\nacl:"
        with: "\nacl:\n  tokens: { dns: null }"
    rule: lookup-denied
