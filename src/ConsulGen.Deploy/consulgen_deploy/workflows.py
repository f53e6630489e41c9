"""The order of everything that a command does. Each phase is a file in phases/ or commands/."""

from collections.abc import Callable
from typing import NamedTuple

from .commands import (
    backups,
    destroy,
    history,
    pool_recover,
    pool_restore,
    promotion,
    read,
    rebuild,
    recover,
    restart,
    restore,
    session,
    status,
)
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
    prune,
    record,
    refusals,
    removal,
    secondaries,
    servers,
    survey,
    verify,
)
from .rollout.records import RecordIntent
from .rollout.step import Phase
from .run.deployment import Deployment


class Workflow(NamedTuple):
    inspect: list[Phase]  # These change nothing but the lock. A preview runs them too.
    change: list[Phase]  # These run after the operator has confirmed their steps.
    confirm: Callable[[Deployment, list[Phase]], bool] = lambda deployment, phases: True
    deploys: bool = False  # It installs the bundle, so the change of the inventory needs an approval.


LOCK_ALL = connect.LockServers(requires_servers=True)
LOCK_REACHABLE = connect.LockServers(requires_servers=False)

DEPLOY = Workflow(
    inspect=[
        connect.CheckInputs(),
        LOCK_ALL,  # Lock the servers, and read the deployment state.
        survey.decide,  # Ask the cluster.
        survey.ReportWeakServers(),
        compare.decide,  # Compare each host with the bundle.
        promotion.InspectPromotion(),
        secondaries.SurveyFederation(),  # Ask the datacenters about each other.
        refusals.Refuse(),  # Stop if the change isn't safe, or isn't confirmed.
    ],
    change=[
        RecordIntent(),  # Remember what the run is about to install.
        secondaries.decide,  # Save the secondary datacenters that are about to copy other data.
        fences.decide,  # Move the data of lost servers aside, or keep all agents away from them.
        prepare.decide,  # Copy Consul, and let new hosts through the firewalls.
        rebuild.decide,  # Only for the command recover: an empty primary datacenter copies a secondary.
        promotion.decide,  # Make a secondary datacenter the primary one.
        credentials.plan_credentials_before_servers,  # Install the gossip key, and create tokens.
        leaders.decide_primaries,  # Start datacenters that have no leader.
        restore.decide_primary,  # Only for the command restore.
        credentials.decide_after_repair,  # Create credentials in a datacenter that was started or restored.
        servers.decide_primaries,  # Add, restart and remove servers, one at a time.
        credentials.decide,  # Create what needed a leader, or new servers.
        leaders.decide_secondaries,
        secondaries.decide,  # Save those that had no leader,
        fences.decide_after_repair,  # and let them reach the primary.
        restore.decide_secondary,
        servers.decide_secondaries,
        promotion.decide_end,
        objects.decide_after_servers,  # Write auth methods, configuration entries, keys and the like.
        clients.decide,  # Reload agents, and change clients and load balancers, in batches.
        objects.decide_after_clients,  # Register external services.
        removal.decide,  # Remove old clients, load balancers and datacenters.
        record.RecordSecrets(),  # From here on, the old secrets count as replaced.
        prune.decide,  # Delete old entries, keys, tokens, policies and gossip keys.
        record.decide_origin,  # Mark the data as this cluster's, for its backups.
        restore.decide_end,  # The restored data has the inventory's objects now.
        finish.decide,  # Load the final firewall rules, and try a backup.
        verify.decide,  # Ask the hosts and the cluster again.
        restore.decide_result,
        pools.decide_result,
        record.RecordResult(),
    ],
    confirm=confirm_deployment,
    deploys=True,
)

# A deployment with a snapshot in its middle. Its other phases start empty servers, and repair what the snapshot undoes.
RESTORE = Workflow(
    inspect=[
        connect.CheckInputs(),
        LOCK_ALL,
        restore.ChooseSnapshot(),  # Choose the snapshot, and check it.
        survey.decide,
        compare.decide,
        promotion.InspectPromotion(),
        secondaries.SurveyFederation(),
        refusals.Refuse(),
    ],
    change=DEPLOY.change,
    confirm=restore.confirm,
    deploys=True,
)

RESTORE_POOL = Workflow(
    inspect=[pool_restore.CheckFile(), *DEPLOY.inspect],
    change=[pool_restore.decide, *DEPLOY.change],
    confirm=pool_restore.confirm,
    deploys=True,
)

LIST_BACKUPS = Workflow(inspect=[LOCK_REACHABLE, backups.ListBackups()], change=[])

CHECK_SNAPSHOT = Workflow(inspect=[LOCK_REACHABLE, backups.TrySnapshot()], change=[])

RECOVER = Workflow(inspect=[LOCK_REACHABLE, recover.FindSurvivors()], change=[recover.decide], confirm=recover.confirm)

# `recover` goes on with this if the primary datacenter has no data left.
REBUILD_PRIMARY = Workflow(
    inspect=[
        connect.CheckInputs(),
        rebuild.SelectDatacenters(),
        survey.decide,
        compare.decide,
        rebuild.ChooseSource(),
        secondaries.SurveyFederation(),
        rebuild.Refuse(),
        refusals.Refuse(),
    ],
    change=DEPLOY.change,
    confirm=rebuild.confirm,
    deploys=True,
)

RECOVER_POOL = Workflow(
    inspect=[LOCK_REACHABLE, pool_recover.FindSurvivor()], change=[pool_recover.SaveStaleSnapshot()]
)

STATUS = Workflow(inspect=[LOCK_REACHABLE, status.ShowStatus()], change=[])

HISTORY = Workflow(inspect=[LOCK_REACHABLE, history.ShowHistory()], change=[])

RESTART = Workflow(
    inspect=[
        connect.CheckInputs(),
        LOCK_ALL,
        survey.decide,
        restart.SelectHosts(),
        compare.decide,
        restart.Refuse(),
    ],
    change=[restart.decide],
    confirm=restart.confirm,
)

EXEC = Workflow(inspect=[LOCK_REACHABLE, session.RunSession()], change=[])

READ = Workflow(inspect=[LOCK_REACHABLE, read.AnswerRequests()], change=[])

DESTROY = Workflow(
    inspect=[connect.CheckInputs(), LOCK_ALL, destroy.FindInstalledHosts()],
    change=[destroy.decide, destroy.Summarize()],
)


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
    if options.command == "restore" and bundle.contract.server_pool:
        return RESTORE_POOL
    if options.command == "restore" and (options.list or options.is_check):
        return LIST_BACKUPS if options.list else CHECK_SNAPSHOT
    if options.command == "status" and options.history:
        return HISTORY
    return COMMANDS[options.command]
