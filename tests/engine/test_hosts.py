"""How the engine finds, locks and reaches machines, and gets Consul for them."""

import contextlib
import fcntl
import functools
import http.server
import json
import os
import shlex
import signal
import socketserver
import subprocess
import sys
import threading
import time
import zipfile
from dataclasses import replace
from unittest import mock

from consulgen_deploy.consul.api import Response, call
from consulgen_deploy.hosts import (
    binaries,
    channel,
    machines,
    relay,
    relay_files,
    relay_lock,
    relay_state,
    relay_client,
)
from consulgen_deploy.hosts.ansible_names import match_machines
from consulgen_deploy.hosts.direct import DirectTransport
from consulgen_deploy.model.errors import Unreachable
from consulgen_deploy.model.options import Options

from test_units import NAMES, Case


@contextlib.contextmanager
def relay_directory(directory):
    with contextlib.ExitStack() as stack:
        for module in (relay, relay_files, relay_lock, relay_state):
            stack.enter_context(mock.patch.object(module, "DIRECTORY", str(directory)))
        yield


class MatchingHosts(Case):
    def set_ansible_name(self, name):
        self.contract.hosts["dc1/web2"] = replace(self.contract.hosts["dc1/web2"], ansible_name=name)

    def match(self, *names):
        return match_machines(self.contract, [*NAMES[:-1], *names])["dc1/web2"]

    def test_by_name_domain_or_address(self):
        self.assertEqual(self.match("web2.example.org", "web2", "web22"), "web2")
        self.assertEqual(self.match("web2.example.org", "web22"), "web2.example.org")
        self.assertEqual(self.match("10.0.1.2"), "10.0.1.2")

    def test_two_candidates_are_an_error(self):
        with self.refuses("web2 matches several Ansible hosts: web2.a.org, web2.b.org"):
            self.match("web2.a.org", "web2.b.org")

    def test_another_name_is_the_only_one_that_counts(self):
        self.set_ansible_name("shop")
        self.assertEqual(self.match("web2", "shop"), "shop")
        with self.refuses("inventory lacks shop"):
            self.match("web2")

    def test_two_machines_are_never_one_ansible_host(self):
        self.set_ansible_name("web1")
        with self.refuses("both are web1"):
            self.match()


class SshErrors(Case):
    def test_only_the_cause_is_shown(self):
        behind_bastion = (
            'Data could not be sent to remote host "10.0.0.1". Make sure this host can be reached over ssh: '
            "channel 0: open failed: connect failed: No route to host\r\nstdio forwarding failed\r\n"
            "Connection closed by UNKNOWN port 65535\r\n"
        )
        self.assertEqual(machines.describe_ssh_error(behind_bastion), "No route to host")
        silent = "Timeout (7s) waiting for privilege escalation prompt: "
        self.assertEqual(machines.describe_ssh_error(silent), "Timed out waiting for SSH or sudo")
        self.assertEqual(machines.describe_ssh_error("A banner\nSomething new.\n"), "Something new")


class Locking(Case):
    def lock(self, run, action, **holder):
        with relay_directory(self.directory):
            other = relay_lock.update_lock("prod", {"run": run, **holder}, action)
        return None if other is None else other.get("run", "nobody")

    def test_one_holder_at_a_time(self):
        self.assertEqual([self.lock("a", "take"), self.lock("b", "take"), self.lock("b", "release")], [None, "a", "a"])
        self.assertEqual([self.lock("a", "release"), self.lock("b", "take")], [None, None])

    def test_a_released_lock_leaves_no_file(self):
        self.lock("a", "take")
        self.lock("a", "release")
        self.assertEqual(list(self.directory.glob("*.lock")), [])

    def lock_during_release(self, run, action):
        """Run "a" releases its lock while this action waits for the file."""
        self.lock("a", "take")
        flock = fcntl.flock

        def wait_for_release(descriptor, operation):
            fcntl.flock = flock  # Only the first call waits.
            self.lock("a", "release")
            flock(descriptor, operation)

        with mock.patch("fcntl.flock", wait_for_release):
            return self.lock(run, action)

    def test_a_run_that_waited_for_a_release_does_not_lock_the_deleted_file(self):
        self.assertIsNone(self.lock_during_release("b", "take"))
        self.assertEqual(self.lock("c", "take"), "b")

    def test_a_relay_that_ends_during_the_release_leaves_no_file(self):
        self.assertEqual(self.lock_during_release("a", "shorten"), "nobody")
        self.assertEqual(list(self.directory.glob("*.lock")), [])

    def test_whoever_lost_the_lock_must_stop(self):
        self.lock("a", "take")
        self.assertEqual([self.lock("b", "take", replaces="a"), self.lock("a", "keep")], [None, "b"])

    def test_a_lock_that_another_run_has_had_and_released_stays_lost(self):
        self.lock("a", "take")
        self.lock("b", "take", replaces="a")
        self.assertEqual([self.lock("b", "release"), self.lock("a", "keep")], [None, "nobody"])

    def test_a_write_keeps_other_parts_and_needs_the_serial_numbers_that_were_read(self):
        def write(run, known, **serials):
            parts = {name: {"serial": serial, "run": run, "data": ""} for name, serial in serials.items()}
            with relay_directory(self.directory):
                return relay_state.write_state({"bundle": "prod"}, parts, known, run)

        self.assertEqual(write("a", {}, dc1=1, dc2=1), [])
        self.assertEqual(write("b", {"dc1": [1, "a"], "dc2": [1, "a"]}, dc1=2), [])
        self.assertEqual(write("a", {}, dc1=2), ["dc1"])
        stored = json.loads((self.directory / "prod.deployment").read_text())
        self.assertEqual({name: part["run"] for name, part in stored.items()}, {"dc1": "b", "dc2": "a"})

    def test_a_run_sees_the_machine_only_once_the_installer_of_a_killed_run_has_ended(self):
        installer = os.open(self.directory, os.O_RDONLY)
        fcntl.flock(installer, fcntl.LOCK_EX)

        def finish_installing(_):
            (self.directory / "consul.state").write_text("unit=consul\ncluster=prod\n")
            os.close(installer)

        agent = {"unit": "consul", "bundle": "prod", "data_dir": "/none", "address": "127.0.0.1"}
        request = {"agent": agent, "holder": {"run": "a"}, "lock_action": "take", "operation": "inspect"}
        with relay_directory(self.directory), mock.patch("time.sleep", finish_installing):
            self.addCleanup(os.umask, os.umask(0o077))
            self.assertEqual(relay.handle({**request, "arguments": {}})["result"]["cluster"], "prod")

    def test_it_expires(self):
        with mock.patch.object(relay_lock, "LOCK_SECONDS", -1):
            self.lock("a", "take")
        self.assertIsNone(self.lock("b", "take"))

    def test_only_a_run_on_this_machine_is_known_to_have_ended(self):
        holder = relay_client.create_lock_holder()
        self.assertFalse(relay_client.has_ended(holder))
        self.assertTrue(relay_client.has_ended({**holder, "pid": 2**22 + 1}))
        self.assertFalse(relay_client.has_ended({**holder, "pid": 2**22 + 1, "processes": "elsewhere"}))


class Downloading(Case):
    def setUp(self):
        super().setUp()
        release, sums = self.directory / "mirror/1.21.4", []
        release.mkdir(parents=True)
        for architecture, number in (("amd64", 62), ("arm64", 183), ("386", 62)):
            path = release / f"consul_1.21.4_linux_{architecture}.zip"
            with zipfile.ZipFile(path, "w") as archive:
                archive.writestr("consul", b"\x7fELF".ljust(18) + number.to_bytes(2, "little"))
            sums.append(f"{binaries.hash_file(path)}  {path.name}\n")
        (release / "consul_1.21.4_SHA256SUMS").write_text("".join(sums))
        quiet = type("Handler", (http.server.SimpleHTTPRequestHandler,), {"log_message": lambda *_: None})
        server = http.server.HTTPServer(("127.0.0.1", 0), functools.partial(quiet, directory=str(release.parent)))
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.mirror, self.host = f"http://127.0.0.1:{server.server_port}", self.contract.hosts["dc1/web1"]
        self.settings = self.bundle.settings_of(self.host)

    def find(self, host_type):
        with mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.directory / "cache"), no_proxy="*"):
            return binaries.find_binary(
                self.host, self.settings, host_type, Options(mirror=self.mirror), self.directory
            ).read_bytes()

    def test_each_architecture_gets_its_build(self):
        self.assertEqual([self.find("x86_64")[18], self.find("aarch64")[18]], [62, 183])
        with self.refuses("is for another architecture"):
            self.find("i686")
        with self.refuses("no build for arm"):
            self.find("armv7l")

    def test_the_forked_worker_opens_no_url_itself(self):
        with mock.patch("urllib.request.urlopen", side_effect=AssertionError("macOS would kill this process.")):
            self.assertEqual(self.find("x86_64")[18], 62)

    def test_a_failed_download_names_its_cause(self):
        self.mirror += "/elsewhere"
        with self.refuses("1.21.4: the server answers with status 404. Check"):
            self.find("x86_64")

    def test_a_changed_file_is_rejected(self):
        (self.directory / "mirror/1.21.4/consul_1.21.4_linux_amd64.zip").write_text("other")
        with self.refuses("has the checksum"):
            self.find("x86_64")
        self.assertEqual(list((self.directory / "cache/consulgen").iterdir()), [])

    def test_the_checksum_of_the_inventory_wins(self):
        self.settings = replace(self.settings, checksums={"amd64": "0" * 64})
        with self.refuses("expected 0000"):
            self.find("x86_64")


class LocalShell:
    """Runs commands on this machine."""

    name = "here"
    python = shlex.quote(sys.executable)

    def __init__(self, directory=None):
        """directory: for the lock of a relay that keeps running."""
        self.directory, self.processes, self.channels = directory, [], []

    def run(self, command, data=b""):
        result = subprocess.run(["/bin/sh", "-c", command], input=data, capture_output=True, check=False)
        return machines.CommandResult(result.returncode, result.stdout.decode(), result.stderr.decode())

    def open_channel(self, command, line):
        pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
        self.processes.append(subprocess.Popen(["/bin/sh", "-c", f"echo A banner; exec {command}"], **pipes))
        opened = channel.Channel(self.processes[-1], self.processes[-1].stdin, 60)
        opened.exchange(line.replace(relay_files.DIRECTORY.encode(), str(self.directory).encode()))
        self.channels.append(opened)
        return opened


class Relaying(Case):
    """The relay's source goes through a shell, as it does to a server."""

    def connect(self, address="127.0.0.1", api="http://127.0.0.1:1"):
        agent = {"unit": "none", "bundle": "none", "key_in_bundle": "", "data_dir": str(self.directory)}
        agent.update(address=address, api=api)
        return relay_client.Relay("here", machines.ShellMachine(LocalShell()), agent, relay_client.Lock({}), Options())

    def test_it_finds_the_data_and_writes_the_peers(self):
        self.assertFalse(self.connect().lock_and_inspect().has_data)
        (self.directory / "raft").mkdir()
        (self.directory / "raft/raft.db").touch()
        (self.directory / "node-id").write_text("1234\n")
        inspection = self.connect().lock_and_inspect()
        self.assertEqual((inspection.has_data, inspection.node_id), (True, "1234"))
        self.connect().write_peers("1234", "10.0.0.1:8300")
        peers = json.loads((self.directory / "raft/peers.json").read_text())
        self.assertEqual(peers, [{"id": "1234", "address": "10.0.0.1:8300", "non_voter": False}])

    def test_a_machine_without_the_address_is_refused(self):
        with self.refuses("doesn't have the address 192.0.2.1"):
            self.connect("192.0.2.1").lock_and_inspect()

    def test_it_and_the_direct_connection_give_the_same_answers(self):
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_PUT(self):
                body = self.rfile.read(int(self.headers["Content-Length"])).decode()
                self.send_response(200)
                self.end_headers()
                self.wfile.write(json.dumps([{"Token": self.headers["X-Consul-Token"], "Body": body, "X": 1}]).encode())

            def log_message(self, *_):
                pass

        server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        url, upload = f"http://127.0.0.1:{server.server_port}", self.directory / "upload"
        upload.write_text("data")
        requests = [call("PUT", "kv/a", body=1, token="t", fields=("Token", "Body"))]
        requests.append(call("PUT", "snapshot", upload=str(upload), token="", fields=("Body",)))
        expected = [Response(200, [{"Token": "t", "Body": "1"}]), Response(200, [{"Body": "data"}])]
        self.assertEqual(self.connect(api=url).send(requests), expected)
        self.assertEqual(DirectTransport(url, "", "dc1").send(requests), expected)
        self.assertEqual(self.connect().send(requests)[1].status, 0)

    def test_a_socket_that_was_closed_is_opened_again(self):
        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                while self.rfile.readline().strip():
                    continue
                self.wfile.write(b"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\ntrue")

        server = socketserver.UnixStreamServer(str(self.directory / "api"), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        responses = self.connect(api=f"unix://{self.directory}/api").send([call("GET", "status/leader", token="t")] * 2)
        self.assertEqual(responses, [Response(200, True)] * 2)

    def test_no_token_goes_over_plain_http_to_another_machine(self):
        with self.refuses("without encryption"):
            DirectTransport("http://192.0.2.1:8500", "", "dc1")


class RunningRelay(Case):
    def setUp(self):
        super().setUp()
        self.shell = LocalShell(self.directory)
        self.addCleanup(self.end_processes)
        machine, lock = machines.ShellMachine(self.shell), relay_client.Lock(relay_client.create_lock_holder())
        machine.start_relay()
        agent = {"unit": "none", "bundle": "prod", "key_in_bundle": "", "data_dir": "/none", "address": "127.0.0.1"}
        self.relay = relay_client.Relay("here", machine, agent, lock, Options())
        self.relay.lock_and_inspect()

    def end_processes(self):
        for process in self.shell.processes:
            with process:
                process.kill()

    def count_lock_seconds(self):
        return json.loads((self.directory / "prod.lock").read_text())["expires"] - time.time()

    def test_one_process_answers_large_requests_and_goes_on_after_an_error(self):
        parts = {"dc1": {"serial": 1, "run": "a", "data": "x" * 3_000_000}}
        self.relay.write_state(parts)
        with self.refuses("here: TypeError"):
            self.relay.list_files([None])
        self.assertEqual(self.relay.inspect().state, parts)
        self.assertEqual(len(self.shell.processes), 1)

    def test_it_ends_with_its_connection_and_the_lock_soon_after(self):
        self.assertGreater(self.count_lock_seconds(), relay_lock.ORPHAN_SECONDS)
        self.shell.channels[0].close()
        self.assertEqual(self.shell.processes[0].wait(), 0)
        self.assertLessEqual(self.count_lock_seconds(), relay_lock.ORPHAN_SECONDS)
        self.relay.verify_lock()
        self.assertGreater(self.count_lock_seconds(), relay_lock.ORPHAN_SECONDS)

    def test_a_connection_that_ended_during_a_pause_is_opened_again(self):
        self.shell.processes[0].kill()
        with mock.patch.object(channel, "IDLE_SECONDS", -1):
            self.relay.verify_lock()
        self.assertEqual(len(self.shell.processes), 2)

    def test_a_request_whose_connection_breaks_is_not_repeated(self):
        self.shell.processes[0].kill()
        with mock.patch.object(channel, "IDLE_SECONDS", 10**6), self.assertRaisesRegex(Unreachable, "here is unreach"):
            self.relay.verify_lock()
        self.assertEqual(len(self.shell.processes), 1)

    def test_a_silent_connection_is_unreachable_and_its_process_is_ended(self):
        self.shell.processes[0].send_signal(signal.SIGSTOP)
        self.shell.channels[0].timeout = 0.1
        with self.assertRaisesRegex(Unreachable, "timed out"):
            self.relay.verify_lock()
        self.assertEqual(self.shell.processes[0].wait(), -signal.SIGKILL)
