"""Reads and compares each server's own copy of the data. Raft keeps the logs equal, but a server can skip an entry."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import NamedTuple, TypeVar

from ..model.errors import ApiError
from .api import Api, call

Server = TypeVar("Server")

# By kind and name: the Raft index of an object's last change, or 1 if Consul lists only its name.
Replica = dict[str, dict[str, int]]


class Gap(NamedTuple):
    """An object that one server lacks, or has in an older version."""

    name: str  # such as service-defaults/web
    own_index: int  # the Raft index of the server's version. 0 if it lacks the object.
    newest_index: int  # the highest index that any server has for the object


def read_replica(api: Api, entry_kinds: Iterable[str]) -> Replica:
    """Returns the configuration entries, services, sidecars and ACL policies of the API's server. Raises ApiError.

    It leaves out the kinds that the server doesn't know. Keys aren't read, because there can be millions.
    """
    requests = {kind: call("GET", "config/{}?stale", kind, fields=("Name", "ModifyIndex")) for kind in entry_kinds}
    requests["policy"] = call("GET", "acl/policies?stale", fields=("Name", "ModifyIndex"))
    sidecars = 'ServiceName matches "-sidecar-proxy$"'
    services, checks, *responses = api.send_with_any_token(
        call("GET", "catalog/services?stale"),
        call("GET", "health/state/any?stale&filter={}", sidecars, fields=("Node", "ServiceID")),
        *requests.values(),
    )
    for response in (services, *responses):
        is_unknown_kind = response.status in (400, 401, 403, 404) or "invalid config entry kind" in str(response.body)
        if not response.ok and (response is services or not is_unknown_kind):
            raise ApiError(f"{api.transport.name} can't read its own data: {response}")
    replica = {"service": dict.fromkeys(services.body or [], 1)}
    if checks.ok:
        replica["sidecar"] = {f"{check['ServiceID']} on {check['Node']}": 1 for check in checks.body or []}
    for kind, response in zip(requests, responses):
        if response.ok:
            replica[kind] = {item["Name"] or kind: item["ModifyIndex"] or 1 for item in response.body or []}
    return replica


def find_gaps(replicas: Mapping[Server, Replica]) -> set[tuple[Server, Gap]]:
    """Returns what each server lacks. It compares only the kinds that all servers know."""
    gaps = set()
    for kind in set.intersection(*(set(replica) for replica in replicas.values())):
        for name in {name for replica in replicas.values() for name in replica[kind]}:
            indexes = {server: replica[kind].get(name, 0) for server, replica in replicas.items()}
            newest = max(indexes.values())
            for server, index in indexes.items():
                if index < newest:
                    gaps.add((server, Gap(f"{kind}/{name}", index, newest)))
    return gaps


def read_log_progress(api: Api) -> tuple[int, int]:
    """Returns the last Raft index that the server has handed to its state machine, and how many batches wait there.

    Raises ApiError.
    """
    [agent] = api.read(call("GET", "agent/self"))
    raft = agent["Stats"].get("raft", {})
    return int(raft.get("applied_index", 0)), int(raft.get("fsm_pending", 0))
