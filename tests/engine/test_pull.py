"""What `install.sh apply --restart-when-safe` decides, and how long it waits. fake-cluster.sh describes the cluster."""

from __future__ import annotations

import subprocess
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parent
LAST_INSTANCE = "it has the last healthy instance of web"
RENEWS_OTHER_LOCK = "holder_of[other]=other; after_sleep() { index_of[other]=$SECONDS; }"


def decide(setup: str, command: str) -> tuple[str, int]:
    """Returns "yes" or the obstacle, and the seconds that have passed."""
    arguments = ["bash", str(TESTS / "fake-cluster.sh"), f"{setup}\ndecide {command}"]
    parts = TESTS.parents[1] / "src/engine/host"
    result = subprocess.run(arguments, cwd=parts, capture_output=True, text=True, timeout=120, check=False)
    assert result.returncode == 0, result.stderr
    seconds, answer = result.stdout.strip().split(" ", 1)
    return answer, int(seconds)


class BeforeAnAct(unittest.TestCase):
    def test_each_act_spares_the_last_healthy_instance(self) -> None:
        for act in ["restart", "proxy", "reload"]:
            for cluster, expected in [
                ("", "yes"),
                ("failing=(other/web)", LAST_INSTANCE),
                ("failing=(other/)", LAST_INSTANCE),
                ("instances=(own/web)", "yes"),
                ("instances=(own/web); export_conf[replicated_service]=web", LAST_INSTANCE),
            ]:
                with self.subTest(act=act, cluster=cluster):
                    answer, _ = decide(f"changed_checks[web]=5; {cluster}", f"may_interrupt {act}")
                    self.assertEqual(answer, expected)

    def test_the_catalog_proves_nothing_without_a_leader(self) -> None:
        for command in ["read_catalog", "count_other_instances web"]:
            self.assertEqual(decide("has_leader=''", command)[0], "no leader")

    def test_a_changed_check_of_the_node_affects_each_service(self) -> None:
        answer, _ = decide("failing=(other/web); export_conf[checks]='abc 5'; compare_checks", "may_interrupt reload")
        self.assertEqual(answer, LAST_INSTANCE)

    def test_a_reload_of_a_failing_service_needs_no_lock(self) -> None:
        setup = "changed_checks[web]=5; failing=(own/web); holder_of[own]=other"
        self.assertEqual(decide(setup, "may_interrupt reload"), ("yes", 0))

    def test_a_second_act_counts_again(self) -> None:
        answer, _ = decide("may_begin_change restart; failing=(other/web)", "may_interrupt restart")
        self.assertEqual(answer, LAST_INSTANCE)

    def test_a_second_act_notices_a_lost_lock(self) -> None:
        setup = "may_begin_change restart; holder_of[own]=other; after_sleep() { index_of[own]=$SECONDS; }"
        self.assertEqual(decide(setup, "may_interrupt restart"), ("other holds the restart lock", 360))

    def test_a_service_that_the_change_has_added_does_not_block_its_rollback(self) -> None:
        setup = "may_begin_change restart; instances+=(own/new); export_conf[replicated_service]=new"
        self.assertEqual(decide(setup, "may_interrupt restart"), ("yes", 0))


class StalledDisk(unittest.TestCase):
    # Of a change, only the restart is left, which reports its time. `change_files` stands for all writes.
    CHANGE = """
        for name in add_missing_parents keep_old_binary archive_old_files save_undo_archive create_directories \\
            change_agent_data change_files disable_rollback_if_upgrading; do eval "$name() { :; }"; done
        read_process() { process=1; }
        activate_new_files() { echo "$SECONDS restarts"; exit; }
        fail() { echo "$SECONDS $1"; exit; }
        interruption=restart
        may_begin_change restart
    """

    def test_a_quick_change_restarts_even_if_its_files_have_cut_off_the_api(self) -> None:
        setup = f"{self.CHANGE} call_cluster() {{ return 1; }}"
        self.assertEqual(decide(setup, "apply_changes restart"), ("restarts", 0))

    def test_the_restart_waits_for_the_host_that_has_taken_the_lock(self) -> None:
        stall = """
            change_files() { holder_of[own]=other; }
            after_sleep() { if ((SECONDS >= 30)); then holder_of[own]=''; fi; }
        """
        self.assertEqual(decide(self.CHANGE + stall, "apply_changes restart"), ("restarts", 30))

    def test_the_instances_are_counted_again(self) -> None:
        stall = "change_files() { sleep 400; failing=(other/web); }"
        self.assertIn(LAST_INSTANCE, decide(self.CHANGE + stall, "apply_changes restart")[0])


class TwoLocks(unittest.TestCase):
    def test_a_client_waits_for_a_server_with_the_other_instance(self) -> None:
        answer, _ = decide(RENEWS_OTHER_LOCK, "may_interrupt restart")
        self.assertIn("while other holds its restart lock", answer)

    def test_a_third_instance_lets_both_go_on(self) -> None:
        self.assertEqual(decide(f"{RENEWS_OTHER_LOCK}; instances+=(third/web)", "may_interrupt restart"), ("yes", 0))

    def test_a_dead_server_blocks_a_client_for_one_lease(self) -> None:
        self.assertEqual(decide("holder_of[other]=other", "may_interrupt restart"), ("yes", 300))

    def test_a_client_that_has_left_the_catalog_blocks_a_server_for_one_lease_although_it_renews(self) -> None:
        setup = f"role=server; instances=(own/web); {RENEWS_OTHER_LOCK}"
        self.assertEqual(decide(setup, "may_interrupt proxy"), ("yes", 300))


class AfterAnAct(unittest.TestCase):
    def test_an_unchanged_hourly_check_is_not_waited_for(self) -> None:
        setup = "may_begin_change restart; failing=(own/web)"
        self.assertEqual(decide(setup, "await_recovery restart 'abc 3610 web'"), ("yes", 6))

    def test_a_service_that_failed_before_is_not_waited_for(self) -> None:
        setup = "failing=(own/web); changed_checks[web]=200; may_begin_change restart"
        self.assertEqual(decide(setup, "await_recovery restart 'abc 200 web'"), ("yes", 6))

    def test_a_changed_check_is_watched_until_it_has_run(self) -> None:
        setup = """
            changed_checks[web]=610
            may_begin_change reload
            after_sleep() { if ((SECONDS > 600)); then failing=(own/web); fi; }
        """
        answer, _ = decide(setup, "await_recovery reload 'abc 610 web'")
        self.assertEqual(answer, "web fails its health checks")

    def test_a_service_that_comes_back_at_the_last_moment_is_not_rolled_back(self) -> None:
        setup = """
            may_begin_change restart
            failing=(own/web)
            after_sleep() { if ((SECONDS >= 124)); then failing=(); fi; }
        """
        self.assertEqual(decide(setup, "await_recovery restart 'abc 4 web'"), ("yes", 134))

    def test_an_agent_that_has_not_left_is_watched_until_it_must_have_repeated_a_failed_sync(self) -> None:
        cases = [("server", 3, 30), ("server", 128, 30), ("client", 129, 45), ("client", 1000, 75)]
        for role, members, last_sync in cases:
            setup = f"""
                role={role}
                export_conf[stays_in_catalog]=yes
                member_count={members}
                has_quorum_without_agent() {{ :; }}
                is_healthy_server() {{ :; }}
                may_begin_change restart
                after_sleep() {{ if ((SECONDS > {last_sync})); then failing=(own/web); fi; }}
            """
            with self.subTest(members=members):
                self.assertEqual(decide(setup, "await_recovery restart 'abc 4 web'")[0], "web fails its health checks")

    def test_a_restarted_server_without_checks_is_not_watched(self) -> None:
        setup = """
            role=server
            export_conf[stays_in_catalog]=yes
            has_quorum_without_agent() { :; }
            is_healthy_server() { :; }
            may_begin_change restart
        """
        self.assertEqual(decide(setup, "await_recovery restart ''"), ("yes", 6))

    def test_an_agent_that_keeps_crashing_does_not_pass(self) -> None:
        setup = "may_begin_change restart; read_catalog() { obstacle=down; ((SECONDS % 20 < 4)); }"
        answer, _ = decide(setup, "await_recovery restart 'abc 10 web'")
        self.assertNotEqual(answer, "yes")

    def test_a_rollback_fails_if_the_service_does_not_recover(self) -> None:
        setup = "may_begin_change restart; undo_notes[process]=1; failing=(own/web)"
        answer, _ = decide(setup, "await_recovery_after_rollback")
        self.assertEqual(answer, "web fails its health checks")

    def test_only_a_client_rolls_back_without_access_to_its_lock(self) -> None:
        setup = """
            has_service_manager=1
            installed[node]=own
            undo_notes=([process]=1 [new_service_manager]=systemd [new_service]=consul)
            read_process() { process=2; }
            is_cut_off() { return 1; }
            read_lock() { reply='response code: 403'; obstacle=blocked; return 1; }
        """
        self.assertEqual(decide(setup, "may_roll_back")[0], "yes")
        self.assertNotEqual(decide(f"role=server\n{setup}", "may_roll_back")[0], "yes")
