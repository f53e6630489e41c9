"""The order of everything that a command does. Each phase is a file here: its `decide`, and beside it the steps."""

from __future__ import annotations

from typing import NamedTuple

from . import (
    clients,
    compare,
    connect,
    credentials,
    destroy,
    external_services,
    finish,
    leaders,
    objects,
    prepare,
    prune,
    record,
    refusals,
    removal,
    servers,
    status,
    survey,
    verify,
)
from .step import Phase


class Workflow(NamedTuple):
    inspect: list[Phase]  # These change nothing but the lock. A preview runs them too.
    change: list[Phase]  # These run after the operator has confirmed their steps.


DEPLOY = Workflow(
    inspect=[
        connect.decide,  # Lock the servers, and read the deployment state.
        survey.decide,  # Ask the cluster.
        compare.decide,  # Compare each host with the bundle.
        refusals.decide,  # Stop if the change isn't safe, or isn't confirmed.
    ],
    change=[
        record.decide_intent,  # Remember what the run is about to install.
        prepare.decide,  # Copy Consul, and let new hosts through the firewalls.
        credentials.decide_early,  # Install the gossip key, and create tokens before anything needs them.
        leaders.decide_primaries,  # Start datacenters that have no leader.
        credentials.decide_after_repair,  # The same, for a datacenter that had lost its leader.
        servers.decide_primaries,  # Add, restart and remove servers, one at a time.
        credentials.decide,  # Create what needed a leader, or new servers.
        leaders.decide_secondaries,
        servers.decide_secondaries,
        objects.decide,  # Write auth methods, configuration entries and autopilot's settings.
        clients.decide,  # Reload agents, and change clients and load balancers, in batches.
        external_services.decide,
        removal.decide,  # Remove old clients, load balancers and datacenters.
        record.decide_secrets,  # From here on, the old secrets count as replaced.
        prune.decide,  # Delete old entries, tokens, policies and gossip keys.
        finish.decide,  # Load the final firewall rules, and try a backup.
        verify.decide,  # Ask the hosts and the cluster again.
        record.decide_result,
    ],
)

STATUS = Workflow(inspect=[connect.decide_reachable, status.decide], change=[])

DESTROY = Workflow(inspect=[connect.decide, destroy.decide_checks], change=[destroy.decide])
