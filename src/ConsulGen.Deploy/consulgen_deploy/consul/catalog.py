"""The instances of services, as their agents have reported them to the catalog."""

from __future__ import annotations

from ..model.contract import ServiceDefinition
from .api import Json, Request, call

Instances = dict[tuple[str, str], dict[str, ServiceDefinition]]  # by node name in lower case and service, then by ID


def call_instances(service: str) -> Request:
    return call("GET", "health/service/{}", service, fields=("Node", "Service", "Checks"))


def parse_instances(services: list[str], bodies: list[list[Json]]) -> Instances:
    """Reads the answer to `call_instances` for each service. In old versions, the type of a check is empty."""
    instances: Instances = {}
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
