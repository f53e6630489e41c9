"""What Consul, a proxy before it, and a mirror really answer."""

import http.client
import unittest
from typing import Any
from unittest import mock

from consulgen_deploy.hosts import fetch, relay_http
from consulgen_deploy.objects.keys import group_by_prefix

LIMITED = "rate limit exceeded, try again later"


class Retries(unittest.TestCase):
    def send(self, method: str, answers: list[list[Any]], earlier: Any = None) -> tuple[int, list[float]]:
        """Returns the last status, and the pauses."""
        connection = mock.Mock(http.client.HTTPConnection)
        with mock.patch.object(relay_http, "send_once", side_effect=answers), mock.patch("time.sleep") as sleep:
            status = relay_http.send(connection, {"method": method}, {}, earlier)[0]
        return status, [call.args[0] for call in sleep.call_args_list]

    def test_only_a_safe_request_is_repeated(self) -> None:
        for method, answer, is_repeated in [
            ("GET", [502, "Bad Gateway"], True),
            ("PUT", [503, LIMITED], True),
            ("PUT", [429, "Too Many Requests"], True),
            ("PUT", [502, "Bad Gateway"], False),
            ("PUT", [503, "Service Unavailable"], False),
            ("GET", [429, {"Healthy": False}], False),
            ("GET", [500, LIMITED], False),
        ]:
            with self.subTest(method=method, answer=answer):
                self.assertEqual(self.send(method, [answer, [200, True]])[0] == 200, is_repeated)

    def test_the_pauses_grow_and_end(self) -> None:
        self.assertEqual(self.send("GET", [[429, LIMITED]] * 7), (429, [0.25, 0.5, 1, 2, 4, 8]))

    def test_a_round_trip_gives_up_only_once(self) -> None:
        self.assertEqual(self.send("GET", [[429, LIMITED]], earlier=[429, LIMITED]), (429, []))


class KeyPrefixes(unittest.TestCase):
    def test_no_prefix_ends_with_a_space(self) -> None:
        names = [f"flags/Team {team} {letter}1" for team in range(10, 40) for letter in "abcdefghijkl"]
        groups = group_by_prefix(names)
        self.assertEqual([prefix for prefix in groups if prefix.endswith(" ")], [])
        self.assertEqual([name for prefix in groups for name in groups[prefix] if name.startswith(prefix)], names)


class Mirror(unittest.TestCase):
    def test_the_password_is_a_header_that_no_redirect_gets(self) -> None:
        request = fetch.create_request("https://ci:a%40b@mirror.example.org:8443/consul")
        self.assertEqual(request.full_url, "https://mirror.example.org:8443/consul")
        self.assertEqual((request.headers, request.unredirected_hdrs), ({}, {"Authorization": "Basic Y2k6YUBi"}))
