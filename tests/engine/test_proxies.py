"""The gate for proxies. install.sh reads the recorded answers of a real Envoy, and the engine judges its report."""

from __future__ import annotations

import re
import socketserver
import subprocess
import threading
import unittest
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from pathlib import Path
from unittest import mock

import consulgen_deploy
from consulgen_deploy.hosts.proxy_status import ProxyState
from consulgen_deploy.hosts.report import Report, parse_report
from consulgen_deploy.model.bundle import Bundle, HostSettings
from consulgen_deploy.model.contract import Host
from consulgen_deploy.model.errors import ApiError
from consulgen_deploy.phases.health import proxies
from consulgen_deploy.phases.servers import stopping

from simulator import commits
from simulator.machine import Machine
from test_stories import Case

HEALTHY = "healthy, on port 5433"
MOVED = "moved to port 8088, which another program has"
MOVED_BACK = "moved back"
SECTIONS = Path(__file__).with_name("envoy-answers.txt").read_text().split("## ")[1:]
ANSWERS = dict(section.split("\n", 1) for section in SECTIONS)
OK, REFUSED = ANSWERS["The headers of /stats, with HTTP/1.1 and HTTP/1.0"].strip().split("\n\n")
COMPARE = """
set -euo pipefail
source common.sh
source envoy.sh
source proxies.sh
unit_listens() { :; }
systemctl() { echo InvocationID=1; }
journalctl() { :; }
has_service_manager=1 option[porcelain]=1 installed[extra_unit]='envoy dedicated'
conf[proxy]="envoy $1 [$2] in" installed[proxy]="envoy $1 [$3] in"
compare_proxies
"""


def answer(moment: str, request: str) -> str:
    path, _, pattern = request.partition("?filter=")
    lines = ANSWERS[f"{moment}: {path}"].splitlines(keepends=True)
    return "".join(line for line in lines if re.search(pattern, line))


def compare(moment: str, ports: str = "5433", old_ports: str = "5433", head: str = OK, end: str = "0") -> Report:
    """Runs install.sh's comparison against an admin port that answers as at this moment of the recording."""

    class Admin(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            request = self.rfile.readline().decode().removesuffix(" HTTP/1.1\r\n")
            while self.rfile.readline().strip():
                pass
            body = answer(moment, request)
            lines = [*head.split("\n"), ""]
            for chunk in (body[start : start + 26] for start in range(0, len(body), 26)):
                lines += [f"{len(chunk):x}", chunk]
            self.wfile.write("\r\n".join([*lines, end, "", ""]).encode())

    with socketserver.TCPServer(("127.0.0.1", 0), Admin) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        command = ["bash", "-O", "extglob", "-c", COMPARE, "bash", str(server.server_address[1]), ports, old_ports]
        output = subprocess.check_output(command, cwd=Path(consulgen_deploy.__file__).parents[1] / "host", text=True)
        server.shutdown()
    return parse_report(output)


@contextmanager
def own_snapshots() -> Iterator[list[str]]:
    """Afterwards, the list names the servers that have saved a snapshot for their next start, in that order."""
    names: list[str] = []
    with mock.patch.object(Machine, "save_snapshot", autospec=True, side_effect=Machine.save_snapshot) as save:
        yield names
    for call in save.call_args_list:
        _, agent, stem = call.args
        if stem.endswith("-own"):
            names.append(agent.host.name)


class RecordedAnswers(unittest.TestCase):
    def test_a_healthy_proxy_has_no_fault(self) -> None:
        proxy = compare(HEALTHY).proxies["envoy"]
        self.assertEqual((proxy.describe_fault(), proxy.describe_rejection()), ("", ""))

    def test_a_rejected_listener_comes_with_envoys_message(self) -> None:
        rejection = compare(MOVED, "8088").proxies["envoy"].describe_rejection(compare(HEALTHY).proxies["envoy"])
        self.assertIn("cannot bind '0.0.0.0:8088': Address already in use", rejection)

    def test_rejected_routes_and_certificates_count(self) -> None:
        for moment, text in (("a route sets Host", "a route"), ("a key is unreadable", "a certificate")):
            stats = ANSWERS[f"{moment}: GET /stats"] + "control_plane.connected_state: 1\n"
            with mock.patch.dict(ANSWERS, {f"{HEALTHY}: GET /stats": stats}):
                proxy = compare(HEALTHY).proxies["envoy"]
            self.assertEqual((proxy.describe_fault(), proxy.describe_rejection()), ("", f"envoy has rejected {text}"))

    def test_a_counter_that_still_rises_is_a_fault(self) -> None:
        stats = ANSWERS[f"{HEALTHY}: GET /stats"]
        rising = [stats.replace("cds.update_rejected: 0", f"cds.update_rejected: {number}") for number in (9, 30)]
        with mock.patch(f"{__name__}.answer", side_effect=[*rising, ANSWERS[f"{HEALTHY}: GET /listeners"]]):
            self.assertIn("keeps rejecting", compare(HEALTHY).proxies["envoy"].describe_fault())

    def test_a_port_that_stays_closed_after_a_revert_needs_a_restart(self) -> None:
        for old_ports in ("5433", "8088"):
            report = compare(MOVED_BACK, "5433", old_ports)
            self.assertIn("doesn't listen on port 5433", report.proxies["envoy"].describe_fault())
            self.assertTrue(report.restarts_proxy)
            self.assertEqual(report.interrupted_proxies, ["in"])

    def test_a_missing_port_needs_a_restart_unless_it_is_new(self) -> None:
        self.assertTrue(compare(HEALTHY, "433,5433", "433,5433").restarts_proxy)
        self.assertFalse(compare(HEALTHY, "433,5433", "5433").restarts_proxy)

    def test_a_rejection_alone_restarts_nothing(self) -> None:
        self.assertFalse(compare(MOVED, "", "").restarts_proxy)

    def test_an_answer_that_is_refused_or_cut_off_is_unknown(self) -> None:
        for report in (compare(HEALTHY, head=REFUSED), compare(HEALTHY, end="")):
            self.assertIs(report.proxies["envoy"].state, ProxyState.UNKNOWN)
            self.assertFalse(report.restarts_proxy)


class Gates(Case):
    """web1 has a proxy. Its status is a state, an invocation, the counts of rejections, and the missing ports."""

    with_proxy: tuple[str, ...] = ("web1",)

    def setUp(self) -> None:
        super().setUp()

        real_settings_of = Bundle.settings_of

        def settings_of(bundle: Bundle, host: Host) -> HostSettings:
            return replace(real_settings_of(bundle, host), proxies=["in"] if host.name in self.with_proxy else [])

        patch = mock.patch.object(Bundle, "settings_of", settings_of)
        patch.start()
        self.addCleanup(patch.stop)

    def before(self, status: str) -> AbstractContextManager[object]:
        return self.reporting("check", f"proxy envoy {status}")

    def after(self, status: str) -> AbstractContextManager[object]:
        return self.reporting("proxies", f"proxy envoy {status}")

    def test_no_command_succeeds_with_a_proxy_that_does_not_work(self) -> None:
        faults = {
            "connected a - 5433": "doesn't listen on port 5433",
            "disconnected a -": "isn't connected",
            "down a -": "doesn't run",
            "unknown a -": "is unknown",
        }
        for status, text in faults.items():
            with self.after(status):
                self.fails(self.story.deploy(command="status"), text)
                self.fails(self.story.deploy(timeout=20), text)
        with self.reporting("proxies", "lacks Envoy 1.33"):
            self.fails(self.story.restart(limit={"web1"}), "web1 lacks Envoy 1.33")

    def test_a_server_with_a_proxy_restarts_once_its_token_exists(self) -> None:
        self.with_proxy = ("server1", "server3")
        story = type(self.story)(self.story.directory)
        with own_snapshots() as saved:
            outcomes = story.deploy(new_cluster=True, asks=True)
        self.assertEqual(saved, ["server1", "server3"] * 2)  # before their restarts, and at the end
        self.succeeds(outcomes, "> Restart server1 for its proxies", "> Restart server3 for its proxies")
        self.assertEqual(outcomes.text.count("consul restarted"), 2)
        self.assertNotIn("Restart", story.deploy().text)

    def test_a_server_keeps_the_tokens_of_its_proxies_for_a_reboot(self) -> None:
        self.with_proxy = ("server2", "web1")
        with own_snapshots() as saved:
            self.succeeds(self.story.deploy())
        self.assertEqual(saved, ["server2"])
        with mock.patch.object(stopping, "save_own_snapshot", side_effect=ApiError("no room")):
            self.succeeds(self.story.deploy(), "the proxies of server2 may get no updates: no room")

    def test_a_new_server_with_a_proxy_restarts_before_the_old_one_leaves(self) -> None:
        self.with_proxy = ("server4",)
        outcomes = self.story.deploy(commits.REPLACED_SERVER, asks=True)
        self.succeeds(outcomes)
        self.assertRegex(outcomes.text, "(?s)> Add server4.*> Restart server4 for its proxies.*> Remove")
        self.assertNotIn("Restart", self.story.deploy(commits.REPLACED_SERVER).text)

    def test_a_new_server_needs_its_listeners_only_after_its_second_start(self) -> None:
        self.with_proxy = ("server4",)
        stuck = parse_report("proxy envoy connected a - 80").proxies["envoy"]
        with mock.patch.object(proxies, "read_proxies", return_value=[stuck]):
            outcomes = self.story.deploy(commits.REPLACED_SERVER, asks=True)
        self.fails(outcomes, "port 80", "> Restart server4 for its proxies")
        self.assertNotIn("> Remove", outcomes.text)

    def test_a_killed_run_does_not_lose_the_second_start_of_a_new_server(self) -> None:
        self.with_proxy = ("server4",)
        for commands in range(70, 150, 20):
            story = type(self.story)(self.story.directory)
            story.deploy(new_cluster=True)
            killed = story.deploy(commits.FIVE_SERVERS, killed_after=commands)
            retry = story.deploy(commits.FIVE_SERVERS, take_lock=True)
            self.succeeds(retry)
            self.assertRegex(killed.text + retry.text, "server4: .* restarted")

    def test_a_killed_first_deployment_does_not_lose_the_second_start(self) -> None:
        self.with_proxy = ("server2",)
        for commands in range(50, 150, 30):
            story = type(self.story)(self.story.directory)
            killed = story.deploy(new_cluster=True, killed_after=commands)
            retry = story.deploy(new_cluster=True, take_lock=True)
            self.succeeds(retry)
            self.assertRegex(killed.text + retry.text, "server2: .* restarted")
            self.assertNotIn("Restart", story.deploy().text)

    def test_only_an_unknown_answer_can_be_accepted(self) -> None:
        with self.after("unknown a -"):
            self.succeeds(self.story.deploy(accept={"unknown-health"}), "is unknown")
        with self.after("down a -"):
            self.fails(self.story.deploy(accept={"unknown-health"}), "doesn't run")

    def test_only_a_rejection_during_the_run_fails_it(self) -> None:
        with self.before("connected a cluster_manager.cds=2"):
            with self.after("connected a cluster_manager.cds=2"):
                self.succeeds(self.story.deploy(), "may still use older settings")
            for status in ("connected a cluster_manager.cds=3", "connected b cluster_manager.cds=1"):
                with self.after(status):
                    self.fails(self.story.deploy(), "has rejected")

    def test_a_revert_succeeds_although_the_old_counter_rose_until_then(self) -> None:
        with self.before("rejecting a cluster_manager.cds=9"), self.after("connected a cluster_manager.cds=30"):
            self.succeeds(self.story.deploy(commits.RESTART))
        with self.before("connected a http.db.rds.db=1"), self.after("connected a http.db.rds.db=2"):
            self.succeeds(self.story.deploy(), "has rejected a route")
            self.fails(self.story.deploy(), "has rejected a route")  # This run has changed nothing.

    def test_an_old_rejection_hides_no_other_fault(self) -> None:
        with self.before("rejecting a cluster_manager.cds=9"), self.after("rejecting a cluster_manager.cds=30"):
            self.fails(self.story.deploy(command="status"), "keeps rejecting")
            self.fails(self.story.deploy(commits.RESTART), "keeps rejecting")
        with self.before("connected a http.db.rds.db=5"), self.after("connected a http.api.rds.api=1"):
            self.fails(self.story.deploy(commits.RESTART), "has rejected a route")

    def test_the_proxy_of_the_last_healthy_instance_does_not_restart(self) -> None:
        agents = self.story.world.datacenters["dc1"].agents
        next(agent for agent in agents if agent.name == "web2").data.maintenance = "by hand"
        self.story.wait(5)
        for unit in self.story.find_machine("web1").units.values():
            path = next(path for path, effect in unit.installed.effects.items() if effect == "reload")
            unit.installed = replace(unit.installed, files={**unit.installed.files, path: b""})
        with self.reporting("check", "interrupts_proxy web"):
            self.fails(self.story.deploy(), "web has no other healthy instance", "outage")
        with self.reporting("check", "interrupts_proxy another-service"):
            self.succeeds(self.story.deploy(), "Reload web1")

    def test_a_lost_port_stops_the_rollout_but_one_that_waits_for_an_entry_fails_only_its_end(self) -> None:
        with mock.patch.object(proxies, "has_pending_objects", return_value=True), self.after("connected a - 80"):
            with self.before("connected a -"):
                outcomes = self.story.deploy(commits.RESTART)
            self.fails(outcomes, "port 80", "rolled back")
            self.assertNotIn("> Restart web2", outcomes.text)
            with self.before("connected a - 80"):
                self.fails(self.story.deploy(commits.RESTART), "port 80", "> Restart web2")

    def test_a_broken_proxy_does_not_block_the_entry_that_repairs_it(self) -> None:
        pending = mock.patch.object(proxies, "has_pending_objects", return_value=True)
        with pending, self.before("down a -"), self.after("down b -"):
            self.fails(self.story.deploy(commits.RESTART), "doesn't run", "> Restart web2")
