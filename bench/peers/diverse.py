#!/usr/bin/env python3
"""Writes the clients' files of a listed fleet with Jinja2, and checks nothing. Usage: diverse.py INVENTORY BUNDLE DIR

Its templates are the files of one client in BUNDLE, with variables in place of that client's values. So it writes as
many files for each client as ConsulGen does, of the same size. It writes none for servers, or for the cluster.
"""

import re
import sys
from pathlib import Path

import jinja2
import yaml

SERVICE_FILE = "rootfs/etc/consul.d/service-{}.hcl"
VARIABLES = {
    "n1-0": "{{ name }}",
    "10.1.1.1": "{{ host.address }}",
    "r0": "{{ host.zone }}",
    "s1x0": "{{ host.agent.node_meta.serial }}",
    "dc1": "dc{{ number }}",
    "10.1.0": "10.{{ number }}.0",
}
SERVICE_VARIABLES = {"app0": "{{ id }}", "12000": "{{ service.port }}"}


def create_template(environment: jinja2.Environment, path: Path, variables: dict[str, str]) -> jinja2.Template:
    pattern = r"\b(" + "|".join(map(re.escape, variables)) + r")\b"
    text = re.sub(pattern, lambda match: variables[match[0]], path.read_text())
    return environment.from_string(re.sub(r"tags = \[.*\]", "tags = {{ service.tags | tojson }}", text))


def main(inventory: Path, bundle: Path, output: Path) -> None:
    environment = jinja2.Environment(keep_trailing_newline=True, comment_start_string="{##")
    model = bundle / "hosts/dc1/n1-0"
    paths = [path for path in model.rglob("*") if path.is_file() and not path.name.startswith("service-")]
    templates = {str(path.relative_to(model)): create_template(environment, path, VARIABLES) for path in paths}
    for_service = create_template(environment, model / SERVICE_FILE.format("app0"), VARIABLES | SERVICE_VARIABLES)
    directories = sorted({str(Path(path).parent) for path in templates})
    for name_of_datacenter, datacenter in yaml.load(inventory.read_text(), yaml.CSafeLoader)["datacenters"].items():
        for team in datacenter["clients"]["groups"].values():
            for name, host in team["hosts"].items():
                facts = {"name": name, "host": host, "number": name_of_datacenter[2:]}
                files = {path: template.render(facts) for path, template in templates.items()}
                for key, service in host["services"].items():
                    files[SERVICE_FILE.format(key)] = for_service.render(facts, id=key, service=service)
                root = f"{output}/hosts/{name_of_datacenter}/{name}"
                for directory in directories:
                    Path(root, directory).mkdir(parents=True, exist_ok=True)
                for path, text in files.items():
                    with open(f"{root}/{path}", "w") as file:
                        file.write(text)


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
