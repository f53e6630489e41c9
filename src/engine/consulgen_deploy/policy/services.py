"""Finds services that differ from their files. An application that registers with the same ID replaces a service."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..model.contract import Host, ServiceDefinition
from .observations import Observations
from .progress import ProgressView

SAME_ID_ADVICE = "An application uses this ID, and each reload deletes its registration. Give one of them another ID"


def describe_replaced_services(observed: Observations, progress: ProgressView, host: Host) -> Iterator[str]:
    """Yields a text without a final period for each service of the host that differs in the catalog.

    A reload of the agent restores these services.
    """
    catalog = observed.datacenters[host.datacenter].services
    report = observed.reports[host.key]  # The report is from before the run has changed the host.
    registered_checks = {} if host.key in progress.applied else report.registered_checks
    for service_id, wanted in host.definitions.items():
        instances = catalog.get((host.node.lower(), wanted["name"]))
        if instances is None:  # The whole service is missing, which differences.py reports.
            continue
        if service_id not in instances:
            yield f"The catalog lacks the instance {service_id} of {wanted['name']} on {host.name}"
            continue
        fields = list_changed_fields(wanted, instances[service_id], registered_checks)
        if fields:
            text = f"The service {service_id} on {host.name} differs from the inventory ({', '.join(fields)})"
            yield f"{text}. {SAME_ID_ADVICE}" if wanted["name"] in report.registered_services else text


def list_changed_fields(
    wanted: ServiceDefinition, found: ServiceDefinition, registered: Mapping[str, str]
) -> list[str]:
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
