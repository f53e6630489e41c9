"""The risks of a cluster that ran before ConsulGen. The lab's installers.sh has real agents."""

from __future__ import annotations

import unittest
from unittest import mock

from consulgen_deploy.consul.settings import list_protections
from consulgen_deploy.objects.rights import list_required_rights
from consulgen_deploy.policy.takeover import list_lost_protections


class Takeover(unittest.TestCase):
    def test_old_and_new_versions_show_the_same_protections(self) -> None:
        stats = {"serf_lan": {"encrypted": "false"}, "raft": {}}
        old = {"VerifyIncomingRPC": True, "CAFile": "a", "TLSMinVersion": "tls12"}
        side = {"CAFile": "a", "TLSMinVersion": "TLSv1_2"}
        new = {"TLS": {"InternalRPC": {**side, "VerifyIncoming": True}, "HTTPS": side, "GRPC": side}}
        for config in (old, new):
            found = list_protections({"DebugConfig": config, "Stats": stats})
            versions = {f"tls.{name}.tls_min_version=1.2" for name in ("internal_rpc", "https", "grpc")}
            self.assertEqual({"tls.internal_rpc.verify_incoming", *versions}, found)

    def test_a_closed_http_port_and_the_version_of_one_side_are_protections(self) -> None:
        config = {"HTTPPort": -1, "TLS": {"HTTPS": {"CertFile": "a", "TLSMinVersion": "TLSv1_3"}}}
        found = list_protections({"DebugConfig": config, "Stats": {"serf_lan": {"encrypted": "false"}}})
        self.assertLess({"ports.http", "tls.https.tls_min_version=1.3"}, found)

    def test_the_servers_stand_for_a_client_that_does_not_answer(self) -> None:
        running = {"tls.https.verify_incoming", "tls.internal_rpc.verify_incoming"}
        server = mock.Mock(datacenter="dc1", is_server=True, protections=" ".join(running))
        client = mock.Mock(datacenter="dc1", is_server=False, protections="")
        client.name = "web1"
        facts = mock.MagicMock(compared_hosts=[server, client], observed=mock.MagicMock(protections={server: running}))
        facts.contract.servers_in.return_value = [server]
        [(_, hosts, text)] = list_lost_protections(facts, "dc1")
        self.assertEqual([client], hosts)
        self.assertIn("may weaken `tls.https.verify_incoming` on web1", text)

        facts.observed.protections[client] = set()
        self.assertEqual([], list(list_lost_protections(facts, "dc1")))

    def test_a_token_requires_the_rights_of_its_roles_and_identities(self) -> None:
        rules = 'service_prefix "" { policy = "read" } key "a" { policy = "deny" } operator = "read"'
        acl = {"roles": {"r": {"policies": ["p"]}}, "policies": {"p": {"rules": rules}}}
        rights = list_required_rights(acl, {"roles": ["r"], "node_identities": [{"NodeName": "web1"}]})
        self.assertEqual(
            [("service", "", "read"), ("operator", "", "read"), ("node", "web1", "write")],
            [tuple(question.values()) for question in rights.values()],
        )
