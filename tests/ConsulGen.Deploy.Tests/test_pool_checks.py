"""A pool has no hosts, so a check that goes through the hosts finds nothing wrong with it.

Each such function or class must handle pools in its code, or say here what it means for them.
"""

from __future__ import annotations

import ast
import re
import unittest
from collections.abc import Iterator
from pathlib import Path

import consulgen_deploy

ROOT = Path(consulgen_deploy.__file__).parent
CHECKS = ["policy/*", "commands/*"]
CHECKS += [f"phases/{name}" for name in ("refusals", "verify", "quorum", "health", "promotion", "restore")]
# The attributes of Contract and Facts that list hosts.
HOSTS = {"hosts", "all_hosts", "scope", "unmanaged"}
HOSTS |= {"servers_in", "clients_in", "unmanaged_servers_in", "all_servers_in", "list_reachable_servers"}

# The function that makes the same check for pools, and those that it stands in for.
COUNTERPARTS = {
    "describe_tasks": "count_members list_outdated list_differences verify_datacenter",
    "describe_missing_voters": "list_voting_servers restart.find_down_servers",
    "read_kv_state": "history.read_state",
    "is_new_pool_cluster": "require_own_cluster",
    "find_pool_backup": "find_backup lacks_backup",
    "find_pool_refusals": "is_leaderless leaderless.find_refusals",
    "find_missing_pool_confirmation": "find_missing_confirmation list_lost starts_empty has_lost_all_data",
    "find_early_key_step": "find_hosts_with_other_key",
    "compute_ca_version": "find_lost_trust",
    "list_image_sources": "list_risks find_stranded_hosts",
    "list_machines_of_removed_pools": "find_old_hosts list_leftovers",
    "list_unfenced": "can_reset list_hosts_with_wrong_fences",
    "join_restored_clients": "join_clients",
    "describe_pools": """restart.refuse restart.list_groups restart.group_servers restart.decide finish_restart
        list_interrupted""",
    "summarize_removal": "destroy.decide find_installed_hosts",
}

# Why the others need no counterpart, or what they can't know.
REASONS = {
    "It protects or proves what a run does on a host, and no run changes a pool's machine.": """
        HealthGate verify_hosts find_unfinished_command find_foreign_agent find_unconfirmed_removals
        find_clients_without_api find_closed_firewalls list_machine_names find_host
        list_unknown_names find_running_old_hosts spell_restart""",
    "It is about servers that a run stops or changes. In a pool, consul-retire proves the quorum.": """
        had_data list_expected_voters servers_have_bundle list_server_addresses
        list_server_problems find_foreign_servers find_stuck_leader""",
    "A pool of servers has its own workflow for `recover` and `restore`.": """
        list_backups show_backups choose_datacenter choose_snapshot list_unrecorded_servers list_affected_servers
        recover.decide finish_recovery has_leader list_datacenters_of_lost examine_datacenter find_obstacle""",
    "It is about servers of several datacenters, and a pool of servers has only one.": """
        describe_returned_datacenters
        describe_link describe_unexpected_datacenters find_unsafe_election may_have_data
        list_unsaved_servers report_gossip can_fence_servers find_old_primary list_obstacles
        inspect_promotion inherit_state use_temporary_settings find_promotion_refusals""",
    "It asks Consul about all members, so that includes the machines of pools.": """
        find_registrations find_catalog_errors report_servers await_other_instances find_mismatches""",
    "It can't know this without SSH, and docs/pools.md says so.": """
        list_expired_servers list_certificates find_free_bytes report_replicas""",
    "It can't know from which inventory a machine is, if no run has recorded its files.": "find_unknown_inventory",
    "A pool's machine has no fences.": "may_hide_gossip_keys",
}


def list_definitions(patterns: list[str]) -> Iterator[tuple[str, ast.FunctionDef | ast.ClassDef]]:
    """With the name of their module."""
    for path in sorted(path for pattern in patterns for path in ROOT.glob(f"{pattern}.py")):
        for node in ast.parse(path.read_text()).body:
            if isinstance(node, (ast.FunctionDef, ast.ClassDef)):
                yield path.stem, node


def handles_pools(definition: ast.AST) -> bool:
    names = (getattr(node, "attr", getattr(node, "id", "")) for node in ast.walk(definition))
    return any(re.search(r"(^|_)pools?(_|$)", name.lower()) for name in names)


def is_blind(definition: ast.AST) -> bool:
    lists_hosts = any(isinstance(node, ast.Attribute) and node.attr in HOSTS for node in ast.walk(definition))
    return lists_hosts and not handles_pools(definition)


class PoolChecks(unittest.TestCase):
    def test_each_check_of_hosts_says_what_it_means_for_pools(self) -> None:
        explained = {name for names in [*COUNTERPARTS.values(), *REASONS.values()] for name in names.split()}
        blind = [{f"{module}.{one.name}", one.name} for module, one in list_definitions(CHECKS) if is_blind(one)]
        forgotten = [max(names, key=len) for names in blind if names.isdisjoint(explained)]
        self.assertEqual(forgotten, [], "These skip pools. Handle them, or add the names to test_pool_checks.py.")
        self.assertEqual(explained.difference(*blind), set(), "Remove these names from test_pool_checks.py.")

    def test_the_counterparts_exist(self) -> None:
        self.assertLessEqual(set(COUNTERPARTS), {definition.name for _, definition in list_definitions(["*/*"])})
