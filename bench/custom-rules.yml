# Ten rules that all hosts of the benchmarks pass, so that each runs on all of them.
lint:
  custom:
    has-tag: { for: service, assert: 'service.tags', message: Wrong. }
    has-check: { for: service, assert: 'service.checks.size > 0', message: Wrong. }
    high-port: { for: service, assert: 'service.port > 1024', message: Wrong. }
    lower-case: { for: service, assert: '(service.name | downcase) == service.name', message: Wrong. }
    no-debug: { for: service, assert: '(service.tags contains "debug") == false', message: Wrong. }
    private: { for: host, assert: 'host.address startswith "10."', message: Wrong. }
    short-name: { for: host, assert: 'host.name.size < 30', message: Wrong. }
    version: { for: host, assert: 'host.version.major > 1 or host.version.minor >= 10', message: Wrong. }
    log-level: { for: host, assert: 'host.agent.log_level != "TRACE"', message: Wrong. }
    has-servers: { for: datacenter, assert: 'datacenter.servers.size >= 1', message: Wrong. }
