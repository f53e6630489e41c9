"""The rules that exist in several languages give the answers of the tables in tests/tables."""

from __future__ import annotations

import unittest
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from unittest import mock

from consulgen_deploy.commands.status.catalog_status import keep_lasting
from consulgen_deploy.consul.raft import Peer
from consulgen_deploy.model.errors import DeployError
from consulgen_deploy.model.identities import convert_identity, is_same_host
from consulgen_deploy.objects.acl_rules import flatten_rules
from consulgen_deploy.phases.health import quorum
from pool_script import consul_pool

from test_host_functions import run_bash
from test_pull import decide

FRESH_INDEX = 100  # the Raft index of the test write


def read_table(name: str) -> list[list[str]]:
    lines = (Path(__file__).resolve().parents[1] / "tables" / f"{name}.tsv").read_text().splitlines()
    return [line.split("\t") for line in lines if not line.startswith("#")]


@dataclass(frozen=True)
class Cluster:
    expected_voters: int
    peers: list[Peer]  # The server in question is "own", and the others are "1", "2" and so on.


def list_clusters(expected: int, server: str, healthy: int, down: int) -> Iterator[Cluster]:
    """Yields the cluster before and after autopilot has noticed the other servers that are down."""

    def create_peer(name: str, is_healthy: bool, replicates: bool, is_voter: bool = True) -> Peer:
        index = FRESH_INDEX if replicates else FRESH_INDEX - 1
        return Peer(name, name, name, is_voter, is_leader=False, is_healthy=is_healthy, last_index=index)

    for is_noticed in [False, True] if down else [True]:
        peers = [create_peer("own", server != "down", server != "down", is_voter=server != "non-voter")]
        for number in range(1, healthy + down + 1):
            replicates = number <= healthy
            peers.append(create_peer(str(number), replicates or not is_noticed, replicates))
        yield Cluster(expected, peers)


def ask_install_sh(_: str, cluster: Cluster) -> bool:
    state = "".join(
        f"Name: {peer.node}\nStatus: {'voter' if peer.is_voter else 'non-voter'}\n"
        f"Healthy: {str(peer.is_healthy).lower()}\nLast Index: {peer.last_index}\n"
        for peer in cluster.peers
    )
    setup = f"""
        role=server
        export_conf[voters]={cluster.expected_voters}
        autopilot_state='{state}'
        index_of[own]={FRESH_INDEX - 1} # Taking the lock is the test write.
    """
    answer, _ = decide(setup, "may_interrupt restart")
    return answer == "yes"


def ask_pool(_: str, cluster: Cluster) -> bool:
    servers = [
        {
            "ID": peer.id,
            "Node": peer.node,
            "Voter": peer.is_voter,
            "Leader": peer.is_leader,
            "Healthy": peer.is_healthy,
            "LastIndex": peer.last_index,
        }
        for peer in cluster.peers
    ]
    agent = mock.Mock(send=lambda method, path: {"Servers": servers})
    agent.name = "own"
    with mock.patch.object(consul_pool, "Agent", return_value=agent):
        retirement = consul_pool.Retirement({"pool": "prod/dc1/servers", "servers": cluster.expected_voters})
    try:
        retirement._check_quorum(FRESH_INDEX)
    except consul_pool.RetryableError:
        return False
    return True


def ask_engine(act: str, cluster: Cluster) -> bool:
    def create_host(name: str) -> mock.Mock:
        host = mock.Mock(raft=name, datacenter="dc1")
        host.name = name
        return host

    def look_once(_: str, read_obstacles: Callable[[], list[str]], seconds: float = 0) -> None:
        if obstacles := read_obstacles():
            raise DeployError(obstacles[0])

    own = create_host("own")
    others = [create_host(str(number)) for number in range(1, cluster.expected_voters + 1)]
    inventory = [own, *others[:-1]] if act == "stop" else others
    connections = mock.MagicMock(wait_until=look_once)
    with mock.patch.multiple(
        quorum,
        write_probe=lambda *_: FRESH_INDEX,
        read_peers=lambda *_: cluster.peers,
        list_expected_voters=lambda *_: inventory,
        list_voting_servers=lambda *_: inventory,
    ):
        try:
            if act == "stop":
                quorum.await_quorum_without(connections, own)
            else:
                quorum.await_successors(connections, own, staying=inventory)
        except DeployError:
            return False
    return True


class Quorum(unittest.TestCase):
    def compare(self, program: str, acts: list[str], ask: Callable[[str, Cluster], bool]) -> None:
        rows = [row for row in read_table("quorum") if row[0] in acts]
        self.assertTrue(rows)
        for act, expected, server, healthy, down, answer, exception, case in rows:
            is_allowed = answer == ("no" if exception == program else "yes")
            for cluster in list_clusters(int(expected), server, int(healthy), int(down)):
                with self.subTest(case, act=act):
                    self.assertEqual(ask(act, cluster), is_allowed)

    def test_the_engine(self) -> None:
        self.compare("engine", ["stop", "leave"], ask_engine)

    def test_install_sh(self) -> None:
        self.compare("install.sh", ["stop"], ask_install_sh)

    def test_a_pool(self) -> None:
        self.compare("pool", ["leave"], ask_pool)


def recheck(members: int, lasts: int) -> tuple[int, bool]:
    """Returns how long `status` waits, and whether it reports a difference that lasts for these seconds."""
    pauses: list[int] = []

    def look() -> set[str]:
        return {"web1"} if sum(pauses) < lasts else set()

    lasting = keep_lasting(mock.Mock(sleep=pauses.append), members, look(), look)
    return sum(pauses), bool(lasting)


class Recheck(unittest.TestCase):
    def test_status(self) -> None:
        for members, lasts, waits, reported in read_table("recheck"):
            with self.subTest(members=members, lasts=lasts):
                self.assertEqual(recheck(int(members), int(lasts)), (int(waits), reported == "yes"))


class SameHost(unittest.TestCase):
    def compare(self, ask: Callable[[str, str], bool]) -> None:
        for one, other, answer in read_table("same-host") + [row[1:] for row in read_table("stored-identities")]:
            with self.subTest(one=one, other=other):
                self.assertEqual([ask(one, other), ask(other, one)], [answer == "same"] * 2)

    def test_the_engine(self) -> None:
        self.compare(is_same_host)

    def test_install_sh(self) -> None:
        script = "source ./record.sh; if is_same_host '{}' '{}'; then echo same; fi"
        self.compare(lambda one, other: run_bash(script.format(one, other)) == "same\n")


class StoredIdentities(unittest.TestCase):
    def compare(self, convert: Callable[[str], str]) -> None:
        for stored, converted, *_ in read_table("stored-identities"):
            with self.subTest(stored):
                self.assertEqual([convert(stored), convert(converted)], [converted] * 2)

    def test_the_engine(self) -> None:
        self.compare(convert_identity)

    def test_install_sh(self) -> None:
        script = "source ./record.sh; convert_identity '{}' result; printf %s \"$result\""
        self.compare(lambda stored: run_bash(script.format(stored)))


class AclRules(unittest.TestCase):
    def test_the_engine_reads_what_lint_reads(self) -> None:
        rows = read_table("acl-rules")
        for expected, text in rows:
            with self.subTest(text):
                fields = flatten_rules(text.replace("\\n", "\n"))
                read = "; ".join(sorted(f"{path[len('Rules[') : -1]}={level}" for path, level in fields.items()))
                if expected:
                    self.assertEqual(read, expected)
                else:
                    self.assertNotEqual(read, rows[0][0])
