"""What the engine gets from its caller: the machines, the operator, the clock, and the Ansible inventory."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from ..hosts.ansible_names import match_machines
from ..hosts.limit import Names, select_machines
from ..hosts.machines import Machines
from ..model.bundle import Bundle
from ..model.clock import Clock
from ..model.options import Options
from ..model.secrets import Decrypt, Unsaved
from .operator import Operator


@dataclass(frozen=True)
class Environment:
    """Ansible provides one environment, and the simulator provides another."""

    machines: Machines
    operator: Operator
    clock: Clock
    decrypt: Decrypt
    inventory: set[str]  # the names in the Ansible inventory
    limit: set[str] | None = None  # the names that --limit selects. None without it.
    dropped: set[str] = field(default_factory=set)  # the names of the machines that failed in an earlier play
    unsaved_secrets: Unsaved = field(default_factory=dict)  # new secrets that are saved only once the operator confirms
    failure_note: str = ""  # a possible cause, which the result mentions if the run ends with errors
    groups: Names = field(default_factory=dict)  # the members of each group in the Ansible inventory


def apply_limit(bundle: Bundle, options: Options, environment: Environment) -> Environment:
    """Returns the environment with only the machines that the --limit of `consulgen` selects. Raises DeployError.

    The pattern can use the names of both inventories. If Ansible has its own limit, both limits apply.
    """
    if options.limit is None:
        return environment
    machine_names = match_machines(bundle.contract, environment.inventory)
    consulgen_names = {
        name: [machine_names[key] for key in host_keys if key in machine_names]
        for name, host_keys in options.limit_names.items()
    }
    ansible_names = {**environment.groups, **{name: [name] for name in sorted(environment.inventory)}}
    selected = select_machines(options.limit, ansible_names, consulgen_names)
    return replace(environment, limit=selected if environment.limit is None else selected & environment.limit)
