#!/usr/bin/env python3
"""A typical in-house generator: fills Jinja2 templates and checks nothing. Usage: generate.py INVENTORY DIR"""

import json
import os
import re
import sys

import jinja2
import yaml

UNIT = """\
# Generated: change it in the inventory.

[Unit]
Description=Consul {{ role }} {{ name }} of {{ dc }}
Documentation=https://developer.hashicorp.com/consul/docs
Wants=network-online.target
After=network-online.target
AssertFileNotEmpty={{ config_dir }}/consul.json
StartLimitIntervalSec=0

[Service]
Type={{ 'notify' if role == 'server' else 'exec' }}
User=consul
Group=consul
ExecStart={{ binary }} agent -config-dir={{ config_dir }}
ExecReload=/bin/kill -HUP $MAINPID
KillMode=mixed
TimeoutStopSec=30s
Restart=on-failure
RestartSec=5s
LimitNOFILE=65536
NoNewPrivileges=yes
ProtectSystem=strict
ReadWritePaths={{ data_dir }}
{% for key in ['ProtectHome', 'PrivateTmp', 'PrivateDevices',
               'ProtectKernelTunables', 'ProtectKernelModules', 'ProtectControlGroups'] -%}
{{ key }}=yes
{% endfor -%}
UMask=0077

[Install]
WantedBy=multi-user.target
"""

SETUP = """\
#!/bin/sh
# Generated: change it in the inventory. For {{ address }}, a {{ role }}.
set -eu
{% if data_dir %}getent group consul >/dev/null || groupadd --system consul
getent passwd consul >/dev/null || useradd --system -g consul -d /nonexistent -s /usr/sbin/nologin consul
[ -e /var/lib/{{ unit }}.started ] || install -d -m 0750 -o consul -g consul {{ data_dir }}
install -d -m 0750 -o root -g consul {{ config_dir }}
{% endif %}own() { chown -h "$2" "$3"; chmod "$1" "$3"; echo "$3" >>/var/lib/{{ unit }}.copied; }
{% for path in files %}own {{ '0640 root:consul' if path.startswith(config_dir) else '0644 root:root' }} {{ path }}
{% endfor %}systemctl enable --quiet --now {{ unit }}.service
touch /var/lib/{{ unit }}.started
"""

STREAM = """\
stream {
{% for port in ports %}    upstream {{ port }} {
{% for host in hosts %}        server {{ host.address }}:{{ port }};
{% endfor %}    }
    server {
        listen {{ address }}:{{ port }};
        proxy_pass {{ port }};
    }
{% endfor %}}
"""

PROMETHEUS = """\
scrape_configs:
{% for dc, servers in dcs.items() %}  - job_name: consul-{{ dc }}
    consul_sd_configs:
{% for host in servers %}      - server: {{ host.address }}:8500
        datacenter: {{ dc }}
{% endfor %}{% endfor %}"""

README = """\
# {{ name }}

| node | role | address |
| --- | --- | --- |
{% for host in hosts[:60] %}| {{ host.name }} | {{ host.role }} | {{ host.address }} |
{% endfor %}
Install the servers first, then the clients.
"""


def expand(text, count=None):
    match = re.search(r'\[(\d+):(\d+)\]', text)
    if not match:
        return [text] * (count or 1)
    return [text[: match.start()] + str(i) + text[match.end() :] for i in range(int(match[1]), int(match[2]) + 1)]


def hosts_of(group, role, dc):
    for key, host in (group or {}).get('hosts', {}).items():
        names = expand(key)
        for name, address in zip(names, expand(host['address'], len(names))):
            yield {'name': name, 'address': address, 'role': role, 'dc': dc}


def write(path, text):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, 'w', encoding='utf-8') as file:
        file.write(text)
    os.chmod(path, 0o644)


def main(inventory_path, out):
    with open(inventory_path, encoding='utf-8') as file:
        inventory = yaml.load(file, getattr(yaml, 'CSafeLoader', yaml.SafeLoader))
    environment = jinja2.Environment()
    unit, setup, stream, prometheus, readme = map(environment.from_string, (UNIT, SETUP, STREAM, PROMETHEUS, README))
    consul = inventory.get('consul', {})
    common = {
        'binary': consul.get('binary', '/usr/local/bin/consul'),
        'config_dir': consul.get('config_dir', '/etc/consul.d'),
    }
    everybody, dcs = [], {}
    for dc, body in inventory['datacenters'].items():
        servers = list(hosts_of(body.get('servers'), 'server', dc))
        dcs[dc] = servers
        for host in servers + list(hosts_of(body.get('clients'), 'client', dc)):
            everybody.append(host)
            group = body[host['role'] + 's']
            agent = {**inventory.get('agent', {}), **group.get('agent', {})}
            agent = json.loads(json.dumps(agent).replace('${address}', host['address']))
            agent.update(
                node_name=host['name'],
                datacenter=dc,
                server=host['role'] == 'server',
                retry_join=[s['address'] for s in servers],
            )
            if agent['server']:
                agent['bootstrap_expect'] = len(servers)
            facts = {
                **common,
                **host,
                'unit': group.get('consul', {}).get('unit', 'consul'),
                'data_dir': agent['data_dir'],
            }
            files = {common['config_dir'] + '/consul.json': json.dumps(agent, indent=2, sort_keys=True) + '\n'}
            for name, service in inventory.get('services', {}).items():
                text = json.dumps({'service': {'id': name, 'name': name, **service}}, indent=2, sort_keys=True)
                files[f'{common["config_dir"]}/service-{name}.json'] = (
                    text.replace('${address}', host['address']) + '\n'
                )
            files[f'/etc/systemd/system/{facts["unit"]}.service'] = unit.render(facts)
            folder = f'{out}/hosts/{dc}/{host["name"]}'
            for path, text in files.items():
                write(folder + '/rootfs' + path, text)
            write(folder + '/setup.sh', setup.render(facts, files=sorted(files)))
        for host in hosts_of(body.get('load_balancers'), 'load_balancer', dc):
            everybody.append(host)
            folder = f'{out}/hosts/{dc}/{host["name"]}'
            write(
                folder + '/rootfs/etc/nginx/stream.d/consul.conf',
                stream.render(host, hosts=servers, ports=[8300, 8301, 8302, 8500, 8600]),
            )
            write(folder + '/setup.sh', setup.render({**common, **host, 'unit': 'nginx', 'files': []}))
    write(out + '/prometheus/prometheus.yml', prometheus.render(dcs=dcs))
    write(out + '/README.md', readme.render(name=inventory.get('name'), hosts=everybody))


main(*sys.argv[1:])
