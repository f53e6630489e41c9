"""The order of everything that a command does. Each phase is a file in phases/ or commands/."""

from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from .commands import (
    backups,
    destroy,
    history,
    pool_recover,
    pool_restore,
    read,
    recover,
    restart,
    session,
    status,
)
from .commands import restore as restore_command
from .model.bundle import Bundle
from .model.errors import DeployError
from .model.options import Options
from .output.preview import confirm_deployment
from .phases import (
    clients,
    compare,
    connect,
    credentials,
    fences,
    finish,
    leaders,
    objects,
    pools,
    prepare,
    promotion,
    prune,
    records,
    refusals,
    removal,
    replicas,
    restore,
    secondaries,
    servers,
    stopping,
    survey,
    takeover,
    unrecorded,
    verify,
)
from .phases.step import Phase, as_phase
from .run.deployment import Deployment


class Workflow(NamedTuple):
    inspect: list[Callable[[Deployment], None]]  # These change nothing but the lock. A preview runs them too.
    change: list[Phase]  # These run after the operator has confirmed their steps.
    confirm: Callable[[Deployment, list[Phase]], bool] = lambda deployment, phases: True
    deploys: bool = False  # It installs the bundle, so the change of the inventory needs an approval.


LOCK_ALL = partial(connect.lock_servers, requires_servers=True)
LOCK_REACHABLE = partial(connect.lock_servers, requires_servers=False)

DEPLOY = Workflow(
    inspect=[
        connect.check_inputs,
        connect.check_secrets,
        LOCK_ALL,  # Lock the servers, and read the deployment state.
        survey.survey_datacenters,  # Ask the cluster.
        survey.report_weak_servers,
        replicas.survey_replicas,  # Compare the servers' own data.
        compare.compare_hosts,  # Compare each host with the bundle.
        takeover.inspect_agents,  # Ask the agents that ran before ConsulGen how they are protected,
        takeover.inspect_tokens,  # and what their tokens may do.
        promotion.inspect_promotion,
        unrecorded.report_objects,
        secondaries.inspect_federation,  # Ask the datacenters about each other.
        refusals.refuse,  # Stop if the change isn't safe, or isn't confirmed.
    ],
    change=[
        records.decide_intent,  # Remember what the run is about to install.
        secondaries.decide,  # Save the secondary datacenters that are about to copy other data.
        prepare.decide_binaries,  # A download that fails must come before the first change.
        objects.decide_snapshots,  # Save the values of others that the run is about to overwrite.
        fences.decide,  # Move the data of lost servers aside, or keep all agents away from them.
        prepare.decide_firewalls,  # Let new hosts through the firewalls.
        promotion.decide,  # Make a secondary datacenter the primary one.
        credentials.decide_before_servers,  # Install the gossip key, and create tokens.
        leaders.decide_primaries,  # Start datacenters that have no leader.
        restore.decide_primary,  # Only for the command restore.
        credentials.decide_after_repair,  # Create credentials in a datacenter that was started or restored.
        replicas.decide_repairs,  # Restart servers that lack data, before a snapshot makes that permanent.
        servers.decide_primaries,  # Add, restart and remove servers, one at a time.
        credentials.decide,  # Create what needed a leader, or new servers.
        servers.decide_for_proxies,  # Restart servers that have started before their proxies' tokens.
        clients.decide_primary_gateways,  # Secondary datacenters need them to reach the primary.
        leaders.decide_secondaries,
        secondaries.decide,  # Save those that had no leader,
        fences.decide_after_repair,  # and let them reach the primary.
        restore.decide_secondary,
        servers.decide_secondaries,
        promotion.decide_end,
        replicas.decide_final_repairs,
        objects.decide_after_servers,  # Write auth methods, configuration entries, keys and the like.
        clients.decide,  # Reload agents, and change clients and load balancers, in batches.
        objects.decide_after_clients,  # Register external services.
        removal.decide,  # Remove old clients, load balancers and datacenters.
        as_phase(records.settle_secrets),  # From here on, no host needs the old secrets.
        prune.decide,  # Delete old entries, keys, tokens, policies and gossip keys.
        records.decide_origin,  # Mark the data as this cluster's, for its backups.
        restore.decide_end,  # The restored data has the inventory's objects now.
        finish.decide,  # Load the final firewall rules, and try a backup.
        verify.decide,  # Ask the hosts and the cluster again.
        stopping.decide_for_reboots,  # Servers keep their proxies' tokens for their next start.
        restore.decide_result,
        pools.decide_result,
        as_phase(unrecorded.report_lost_records),
        as_phase(records.record_result),
    ],
    confirm=confirm_deployment,
    deploys=True,
)

# A deployment with a snapshot in its middle. Its other phases start empty servers, and repair what the snapshot undoes.
RESTORE = Workflow(
    inspect=[
        connect.check_inputs,
        connect.check_secrets,
        LOCK_ALL,
        restore_command.select_snapshot,  # Choose the snapshot, and check it.
        survey.survey_datacenters,
        compare.compare_hosts,
        promotion.inspect_promotion,
        unrecorded.report_objects,
        secondaries.inspect_federation,
        refusals.refuse,
    ],
    change=DEPLOY.change,
    confirm=restore_command.confirm,
    deploys=True,
)

RESTORE_POOL = Workflow(
    inspect=[pool_restore.check_file, *DEPLOY.inspect],
    change=[pool_restore.decide, *DEPLOY.change],
    confirm=pool_restore.confirm,
    deploys=True,
)

LIST_BACKUPS = Workflow(inspect=[LOCK_REACHABLE, backups.show_backups], change=[])

CHECK_SNAPSHOT = Workflow(inspect=[LOCK_REACHABLE, backups.try_snapshot], change=[])

RECOVER = Workflow(inspect=[LOCK_REACHABLE, recover.find_survivors], change=[recover.decide], confirm=recover.confirm)

RECOVER_POOL = Workflow(inspect=[LOCK_REACHABLE, pool_recover.find_survivor], change=[pool_recover.decide])

STATUS = Workflow(inspect=[LOCK_REACHABLE, status.show_status, unrecorded.report_objects], change=[])

HISTORY = Workflow(inspect=[LOCK_REACHABLE, history.show_history], change=[])

RESTART = Workflow(
    inspect=[
        connect.check_inputs,
        connect.check_secrets,
        LOCK_ALL,
        survey.survey_datacenters,
        replicas.survey_replicas,
        restart.select_hosts,
        compare.compare_hosts,
        restart.refuse,
    ],
    change=[restart.decide],
    confirm=restart.confirm,
)

EXEC = Workflow(inspect=[LOCK_REACHABLE, session.run_session], change=[])

READ = Workflow(inspect=[LOCK_REACHABLE, read.answer_requests], change=[])

DESTROY = Workflow(inspect=[connect.check_inputs, LOCK_ALL, destroy.find_installed_hosts], change=[destroy.decide])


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
        return RESTORE_POOL
    if options.command == "restore" and (options.list or options.is_check):
        return LIST_BACKUPS if options.list else CHECK_SNAPSHOT
    if options.command == "status" and options.history:
        return HISTORY
    return COMMANDS[options.command]
