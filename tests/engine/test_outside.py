"""What Consul, a proxy before it, and a mirror really answer."""

import http.client
import http.server
import os
import tempfile
import threading
import unittest
from typing import Any
from unittest import mock

from consulgen_deploy.hosts import binaries, fetch, relay_http
from consulgen_deploy.model.errors import DeployError
from consulgen_deploy.model.options import Options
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


class MirrorHandler(http.server.BaseHTTPRequestHandler):
    """Redirects /to/URL to that URL. Other paths need the password a@b."""

    def do_GET(self) -> None:
        if self.path.startswith("/to/"):
            self.send_response(302)
            self.send_header("Location", self.path[len("/to/") :])
        else:
            self.send_response(200 if self.headers["Authorization"] == "Basic Y2k6YUBi" else 401)
        self.end_headers()

    def log_message(self, *_: Any) -> None:
        pass


class Mirror(unittest.TestCase):
    def start(self) -> str:
        """Returns the address of a new mirror."""
        server = http.server.HTTPServer(("127.0.0.1", 0), MirrorHandler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"127.0.0.1:{server.server_port}"

    @mock.patch.dict(os.environ, no_proxy="*")
    def test_a_redirect_keeps_the_password_only_at_the_same_origin(self) -> None:
        mirror, other = self.start(), self.start()
        self.assertEqual(fetch.fetch(f"http://ci:a%40b@{mirror}/to/http://{mirror}/to//file"), b"")
        with self.assertRaisesRegex(OSError, "401"):
            fetch.fetch(f"http://ci:a%40b@{mirror}/to/http://{other}/file")

    @mock.patch.dict(os.environ, no_proxy="*")
    def test_an_error_names_the_login_but_not_the_password(self) -> None:
        mirror = self.start()
        for password, advice in [("hunter2", "401. Check the user and the password"), ("hunter/2", "valid URL.*%2F")]:
            with tempfile.TemporaryDirectory() as cache, mock.patch.dict(os.environ, XDG_CACHE_HOME=cache):
                options = mock.Mock(Options, mirror=f"http://ci:{password}@{mirror}")
                with self.assertRaisesRegex(DeployError, advice) as caught:
                    binaries.download("1.22.7", "amd64", "", options)
                self.assertNotIn("hunter", str(caught.exception))
