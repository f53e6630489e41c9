"""Finds services that differ from their files. An application that registers with the same ID replaces a service."""

from __future__ import annotations

from collections.abc import Iterator

from ..model.contract import Host, ServiceDefinition
from .facts import Facts

SAME_ID_ADVICE = "An application uses this ID, and each reload deletes its registration. Give one of them another ID"


def describe_replaced_services(facts: Facts, host: Host) -> Iterator[str]:
    """Yields a text without a final period for each such service. A reload of the agent restores them."""
    catalog = facts.statuses[host.datacenter].services
    report = facts.reports[host.key]  # It shows the host as it was before the run.
    registered_checks = {} if host.key in facts.progress.applied else report.registered_checks
    for service_id, wanted in host.definitions.items():
        instances = catalog.get((host.node.lower(), wanted["name"]))
        if instances is None:  # list_missing_services has it.
            continue
        if service_id not in instances:
            yield f"The catalog lacks the instance {service_id} of {wanted['name']} on {host.name}"
            continue
        fields = list_changed_fields(wanted, instances[service_id], registered_checks)
        if fields:
            text = f"The service {service_id} on {host.name} differs from the inventory ({', '.join(fields)})"
            yield f"{text}. {SAME_ID_ADVICE}" if wanted["name"] in report.registered_services else text


def list_changed_fields(wanted: ServiceDefinition, found: ServiceDefinition, registered: dict[str, str]) -> list[str]:
    """Returns the names of the fields that differ. Applications may add checks.

    registered: the type of each check that an application has registered, by its ID. The catalog's types prove nothing,
    because Consul doesn't update it for a new type alone (HealthCheck.IsSame in agent/structs/structs.go).
    """
    fields = [key for key in ("port", "address") if key in wanted and wanted.get(key) != found.get(key)]
    if "tags" in wanted and set(wanted["tags"]) != set(found["tags"]):
        fields.append("tags")
    for check_id, check_type in wanted["checks"].items():
        if check_id not in found["checks"] or registered.get(check_id, check_type) != check_type:
            fields.append(f"check {check_id}")
    return fields
