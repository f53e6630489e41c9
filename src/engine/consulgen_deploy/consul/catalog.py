"""The instances of services, as their agents have reported them to the catalog."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..model.contract import ServiceDefinition
from .api import Json, Request, call

# The instances of each service on each node. The outer key is the node's name in lower case and the service's name. The
# inner key is the instance's ID.
Instances = Mapping[tuple[str, str], Mapping[str, ServiceDefinition]]


def call_instances(service: str) -> Request:
    return call("GET", "health/service/{}", service, fields=("Node", "Service", "Checks"))


def parse_instances(services: Sequence[str], bodies: Sequence[list[Json]]) -> Instances:
    """Reads the answer to `call_instances` for each service. In old versions, the type of a check is empty."""
    instances: dict[tuple[str, str], dict[str, ServiceDefinition]] = {}
    for name, body in zip(services, bodies):
        for item in body or []:
            service = item["Service"]
            on_node = instances.setdefault((item["Node"]["Node"].lower(), name), {})
            on_node[service["ID"]] = ServiceDefinition(
                port=service.get("Port") or 0,
                address=service.get("Address") or "",
                tags=service.get("Tags") or [],
                checks={check["CheckID"]: check.get("Type") or "" for check in item["Checks"]},
            )
    return instances
