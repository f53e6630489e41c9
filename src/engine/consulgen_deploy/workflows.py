"""The order of everything that each command does. entry/engine.py executes these workflows."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from .commands.backups import show_backups, try_snapshot
from .commands.destroy import decide_destruction, observe_installed_hosts
from .commands.history import show_history
from .commands.pool_recover import decide_pool_recovery, require_survivor
from .commands.pool_restore import check_snapshot_file, confirm_pool_restore, decide_pool_restore
from .commands.read import answer_requests
from .commands.recover import confirm_recovery, decide_recovery, observe_survivors
from .commands.restart.command import confirm_restart, decide_restarts, narrow_selection, observe_app_leaders
from .commands.restart.refusals import refuse_damaged_cluster, refuse_outages
from .commands.restore import confirm_restore, mark_old_servers_lost, prepare_restore
from .commands.session import run_session
from .commands.status.command import show_status
from .model.bundle import Bundle
from .model.errors import DeployError
from .model.options import Options
from .output.preview import confirm_deployment
from .phases.data.credentials import decide_credentials_after_repair, decide_final_credentials, decide_first_credentials
from .phases.data.object_changes import (
    decide_objects_after_clients,
    decide_objects_after_servers,
    decide_snapshots_before_overwrites,
)
from .phases.data.pools import decide_pool_updates
from .phases.data.promotion import decide_promotion, decide_promotion_end
from .phases.data.prune import decide_pruning
from .phases.data.restore import (
    decide_catalog_wait,
    decide_primary_restore,
    decide_restore_end,
    decide_secondary_restore,
)
from .phases.data.secondaries import decide_secondary_snapshots, observe_secondaries
from .phases.health.first_results import decide_first_results
from .phases.health.verify import decide_verification
from .phases.hosts.cleanup import decide_cleanup
from .phases.hosts.clients import decide_client_changes, decide_primary_gateways
from .phases.hosts.fences import decide_fences, decide_fences_after_repair
from .phases.hosts.prepare import decide_binaries, decide_firewalls
from .phases.hosts.removal import decide_remaining_removals
from .phases.inspection.connect import check_inputs, check_secrets, lock_and_connect
from .phases.inspection.datacenters import observe_datacenters, report_weak_servers
from .phases.inspection.host_reports import observe_hosts, skip_unchanged_hosts
from .phases.inspection.reachability import observe_reachability
from .phases.inspection.refusals import refuse_unsafe_deployment
from .phases.inspection.registrations import observe_registrations
from .phases.inspection.takeover import observe_imported_tokens, observe_protections
from .phases.servers.elections import decide_primary_elections, decide_secondary_elections
from .phases.servers.replicas import decide_final_replica_repairs, decide_replica_repairs, observe_replicas
from .phases.servers.server_changes import (
    decide_primary_servers,
    decide_restarts_after_bootstrap,
    decide_secondary_servers,
)
from .phases.servers.stopping import decide_proxy_token_snapshots
from .phases.state.inheritance import inherit_from_old_primaries, record_returned_primaries
from .phases.state.records import decide_intent, decide_origin, record_result
from .phases.state.secret_records import settle_secrets
from .phases.state.unrecorded import report_lost_records, report_unrecorded_objects
from .phases.step import Phase, as_phase
from .run.run import Run


class Workflow(NamedTuple):
    # The steps before the preview. They take the lock, but change nothing else on hosts or in Consul, and save no
    # state.
    inspect: Sequence[Callable[[Run], None]]
    # The phases whose steps the preview lists. They run once the operator has confirmed them.
    change: Sequence[Phase]
    # Shows the preview, and returns whether the run may go on.
    confirm: Callable[[Run, Sequence[Phase]], bool] = lambda run, phases: True
    # Whether the command installs the bundle. A changed inventory then needs an approved plan.
    deploys: bool = False


LOCK_ALL = partial(lock_and_connect, requires_servers=True)
LOCK_REACHABLE = partial(lock_and_connect, requires_servers=False)

DEPLOY = Workflow(
    inspect=[
        check_inputs,
        check_secrets,
        LOCK_ALL,  # Lock the servers, and read the deployment state.
        observe_datacenters,
        report_weak_servers,
        observe_replicas,  # Compare the servers' own data with each other.
        skip_unchanged_hosts,
        observe_hosts,  # Compare each host with the bundle.
        observe_protections,  # This and the next step are only for a cluster that ran before ConsulGen.
        observe_imported_tokens,
        inherit_from_old_primaries,  # This and the next step are only for the promotion of a secondary datacenter.
        record_returned_primaries,
        report_unrecorded_objects,
        observe_secondaries,
        observe_registrations,
        refuse_unsafe_deployment,
        observe_reachability,
    ],
    change=[
        # Prepare:
        decide_intent,  # Record what the run is about to install.
        decide_secondary_snapshots,  # Save the secondary datacenters that are about to replicate other data.
        decide_binaries,  # If a download fails, it must fail before the first change.
        decide_first_results,  # Wait for the health checks that will change, if they haven't run yet.
        decide_snapshots_before_overwrites,
        decide_fences,  # Move the data of lost servers aside, or keep all agents away from them.
        decide_firewalls,  # Let new hosts through the firewalls.
        # The servers of primary datacenters:
        decide_promotion,
        decide_first_credentials,  # Install the gossip key, and create tokens.
        decide_primary_elections,  # Start the datacenters that have no leader.
        decide_primary_restore,
        decide_credentials_after_repair,
        decide_replica_repairs,  # Restart servers that lack data, before a snapshot makes that permanent.
        decide_primary_servers,  # Add, restart and remove servers, one at a time.
        decide_final_credentials,
        decide_restarts_after_bootstrap,  # Restart servers that have started before their proxies' tokens existed.
        # The servers of secondary datacenters:
        decide_primary_gateways,  # Secondary datacenters need these clients to reach the primary.
        decide_secondary_elections,
        decide_secondary_snapshots,  # Save the secondaries that have only now got a leader.
        decide_fences_after_repair,  # Let these secondaries reach the primary.
        decide_secondary_restore,
        decide_secondary_servers,
        decide_promotion_end,
        decide_final_replica_repairs,
        # Objects and clients:
        decide_objects_after_servers,  # Write auth methods, configuration entries, keys and queries.
        decide_client_changes,  # Reload agents, and change clients and load balancers, in batches.
        decide_objects_after_clients,  # Register external services, and establish peerings.
        # Remove what the bundle no longer has:
        decide_remaining_removals,  # Remove old clients, load balancers and datacenters.
        as_phase(settle_secrets),  # From here on, no host needs the old secrets.
        decide_pruning,  # Delete old entries, keys, tokens, policies and gossip keys.
        # Finish:
        decide_origin,  # Mark the data as this cluster's, for its backups.
        decide_restore_end,
        decide_cleanup,  # Load the final firewall rules, and test the backup.
        decide_verification,  # Ask the hosts and the cluster again.
        decide_proxy_token_snapshots,
        decide_catalog_wait,
        decide_pool_updates,
        as_phase(report_lost_records),
        as_phase(record_result),
    ],
    confirm=confirm_deployment,
    deploys=True,
)

# A restore has the phases of a deployment. They start empty servers, and repair what the snapshot undoes.
RESTORE = Workflow(
    inspect=[
        check_inputs,
        check_secrets,
        LOCK_ALL,
        prepare_restore,  # Choose the snapshot, and check it.
        observe_datacenters,
        observe_hosts,
        inherit_from_old_primaries,
        record_returned_primaries,
        report_unrecorded_objects,
        observe_secondaries,
        observe_registrations,
        refuse_unsafe_deployment,
        mark_old_servers_lost,
    ],
    change=DEPLOY.change,
    confirm=confirm_restore,
    deploys=True,
)
RESTORE_WITHOUT_SSH = Workflow(
    inspect=[check_snapshot_file, *DEPLOY.inspect],
    change=[decide_pool_restore, *DEPLOY.change],
    confirm=confirm_pool_restore,
    deploys=True,
)
LIST_BACKUPS = Workflow(inspect=[LOCK_REACHABLE, show_backups], change=[])
CHECK_SNAPSHOT = Workflow(inspect=[LOCK_REACHABLE, try_snapshot], change=[])

RECOVER = Workflow(inspect=[LOCK_REACHABLE, observe_survivors], change=[decide_recovery], confirm=confirm_recovery)
RECOVER_POOL = Workflow(inspect=[LOCK_REACHABLE, require_survivor], change=[decide_pool_recovery])

STATUS = Workflow(inspect=[LOCK_REACHABLE, show_status, report_unrecorded_objects], change=[])
HISTORY = Workflow(inspect=[LOCK_REACHABLE, show_history], change=[])

RESTART = Workflow(
    inspect=[
        check_inputs,
        check_secrets,
        LOCK_ALL,
        observe_datacenters,
        observe_replicas,
        narrow_selection,
        observe_hosts,
        refuse_damaged_cluster,
        observe_app_leaders,
        refuse_outages,
    ],
    change=[decide_restarts],
    confirm=confirm_restart,
)

EXEC = Workflow(inspect=[LOCK_REACHABLE, run_session], change=[])
READ = Workflow(inspect=[LOCK_REACHABLE, answer_requests], change=[])
DESTROY = Workflow(inspect=[check_inputs, LOCK_ALL, observe_installed_hosts], change=[decide_destruction])

COMMANDS = {
    "deploy": DEPLOY,
    "status": STATUS,
    "recover": RECOVER,
    "restore": RESTORE,
    "destroy": DESTROY,
    "restart": RESTART,
    "exec": EXEC,
    "read": READ,
}


def choose_workflow(bundle: Bundle, options: Options) -> Workflow:
    if options.command not in COMMANDS:
        raise DeployError(f"consulgen_command must be one of {', '.join(COMMANDS)}, not {options.command}.")
    if options.command == "recover" and bundle.contract.server_pool:
        return RECOVER_POOL
    if options.command == "restore" and (bundle.contract.server_pool or bundle.contract.is_external):
        return RESTORE_WITHOUT_SSH
    if options.command == "restore" and (options.list or options.is_check):
        return LIST_BACKUPS if options.list else CHECK_SNAPSHOT
    if options.command == "status" and options.history:
        return HISTORY
    return COMMANDS[options.command]
