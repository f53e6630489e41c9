"""Sends requests to Consul's HTTP API, through a `Transport` to any of a datacenter's agents.

Each method sends all of its requests in one round trip, because a round trip over SSH is slow.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple, Protocol
from urllib.parse import quote

from ..model.errors import ApiError, DeployError, Unreachable
from ..model.log import LOG

Json = dict[str, Any]

ANONYMOUS = ""  # A request with this token is sent without any token.
MAX_AUTHORIZATIONS = 64  # /v1/internal/acl/authorize answers at most this many questions in one request.
SEE_PERMISSIONS = "ConsulGen's docs/reference/take-over.md lists the required permissions."
# The rule that a request needs, by the start of its path. Consul 1.7 doesn't name it in its error.
RIGHTS = {"acl": "acl", "peering": "peering", "session": 'session_prefix ""', "kv": 'key_prefix "consulgen/NAME/"'}
NO_LEADER = ("No cluster leader", "leadership lost", "leader not found")
AGENT_FAILURES = (*NO_LEADER, "No known Consul servers", "error getting client", "EOF")
CONSISTENCY_MODE = re.compile(r"[?&](stale|consistent)\b")


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    body: Any = None  # a JSON value
    token: str | None = None  # None for the management token
    fields: tuple[str, ...] = ()  # If the answer is a list, its items keep only these keys.
    snapshot_name: str = ""  # If set, the answer is saved as a file with this name, and the response has its path.
    upload: str = ""  # a file on the agent's machine, to send in place of the body
    timeout: int = 0  # in seconds, for this and the later requests of the round trip. 0 for the default.


def call(method: str, path: str, *parts: str, **options: Any) -> Request:
    """Returns a request below /v1/. Each {} in the path stands for a part, which is escaped.

    Only the leader answers it, unless the path has `stale`. For that, requests for the catalog get the parameter
    `leader`, because `discovery_max_stale` lets any server answer them (parseConsistency in agent/http.go).
    """
    if method == "GET" and path.startswith(("catalog/", "health/")) and not CONSISTENCY_MODE.search(path):
        path += "&leader" if "?" in path else "?leader"
    return Request(method, "/v1/" + path.format(*(quote(part, safe="/:") for part in parts)), **options)


class Response(NamedTuple):
    status: int  # 0 if the agent doesn't answer
    body: Any
    is_filtered: bool = False  # Consul has left out what the token may not read. Old versions don't say so.

    @property
    def ok(self) -> bool:
        return self.status == 200

    def __str__(self) -> str:
        text = " ".join(str(self.body).split())  # Consul lists several errors in several lines.
        return f"{text} (HTTP {self.status})" if self.status else text


class Transport(Protocol):
    """Reaches one agent. Each method is one round trip, and raises Unreachable if its machine can't be reached."""

    name: str

    def send(self, requests: list[Request]) -> list[Response]: ...

    def read_file(self, path: str) -> str:
        """Returns a file on the agent's machine. Empty if it can't be read."""


@dataclass
class Login:
    """The management token that a cluster accepts at the moment. Empty without ACLs."""

    token: str
    is_outdated: bool = False  # The token is from before a rotation, because the cluster lacks the new one.
    fallback: str = ""  # an older token, for a secondary datacenter that has stopped replicating before a rotation
    is_given: bool = False  # The operator has given this token in place of a management token. It may lack rights.

    def lacks_right(self, errors: Sequence[str]) -> bool:
        """Whether a given token lacks a permission. Waiting doesn't help then."""
        return self.is_given and any("Permission denied" in error for error in errors)

    def renew(self, token: str) -> None:
        self.token = token
        self.is_outdated = False


class LoginView(Protocol):
    """The fields of `Login` that decisions may read."""

    @property
    def token(self) -> str: ...
    @property
    def is_outdated(self) -> bool: ...
    @property
    def is_given(self) -> bool: ...


class Api:
    """The API of one of several agents. If an agent fails, the next request goes to another one."""

    def __init__(self, transports: Sequence[Transport], login: Login, timeout: int = 0) -> None:
        """The timeout is in seconds, and applies to requests that have none."""
        self.login = login
        self._timeout = timeout
        self._transports = list(transports)

    @property
    def transport(self) -> Transport:
        """The transport that gets the next request. Raises ApiError if all were removed."""
        if not self._transports:
            raise ApiError("No reachable server is still a part of the cluster")
        return self._transports[0]

    def add(self, transport: Transport) -> None:
        self.remove(transport)
        self._transports.append(transport)

    def remove(self, transport: Transport) -> None:
        self._transports = [other for other in self._transports if other is not transport]

    def prefer(self, transport: Transport) -> None:
        """Makes this transport the first choice for further requests."""
        self._transports.sort(key=lambda other: other is not transport)

    def avoid(self, transport: Transport) -> None:
        """Makes this transport the last choice for further requests."""
        self._transports.sort(key=lambda other: other is transport)

    def send(self, *requests: Request) -> list[Response]:
        """Sends the requests in one round trip. Raises ApiError only if it reaches no agent's machine.

        If Consul rejects the login's token, the request is repeated with the login's fallback token, if there is one.
        An agent that fails becomes the last choice for later requests.
        """
        if not requests:
            return []
        transport = self.transport
        with_tokens = [
            replace(request, token=self.login.token) if request.token is None else request for request in requests
        ]
        with_tokens[0] = replace(with_tokens[0], timeout=with_tokens[0].timeout or self._timeout)
        try:
            responses = transport.send(with_tokens)
            for index, request in enumerate(requests):
                if self.login.fallback and request.token is None and is_token_rejected(responses[index]):
                    [responses[index]] = transport.send([replace(request, token=self.login.fallback)])
        except Unreachable as error:
            LOG.info("%s: %s %s has no answer: %s", transport.name, requests[0].method, requests[0].path, error)
            self.avoid(transport)
            raise ApiError(str(error)) from None
        for request, response in zip(requests, responses):
            LOG.info("%s: %s %s has status %d", transport.name, request.method, request.path, response.status)
        if any(is_agent_failure(response) for response in responses):
            self.avoid(transport)
        return responses

    def send_with_any_token(self, *requests: Request) -> list[Response]:
        """Sends the requests, and repeats rejected ones without a token.

        While ACLs are being turned on, some servers reject the token, and all allow requests without one.
        """
        responses = self.send(*requests)
        if not self.login.token or not any(is_token_rejected(response) for response in responses):
            return responses
        anonymous = self.send(*(replace(request, token=ANONYMOUS) for request in requests))
        return [new if is_token_rejected(old) and new.ok else old for old, new in zip(responses, anonymous)]

    def require(self, *requests: Request) -> list[Any]:
        """Returns the bodies. Raises ApiError for any error."""
        name = self.transport.name
        return self._take_bodies(name, requests, self.send(*requests), lambda response: response.ok)

    def read(self, *requests: Request) -> list[Any]:
        """Returns the bodies like `require`, but retries rejected requests without a token. A 404 gives None."""
        name = self.transport.name
        return self._take_bodies(name, requests, self.send_with_any_token(*requests), is_answer)

    def read_tokens(self, secrets: Iterable[str]) -> list[Json | None]:
        """Returns the token of each secret, or None if Consul says that it has none. Raises ApiError otherwise."""
        name = self.transport.name
        responses = self.send(*(call("GET", "acl/token/self", token=secret) for secret in secrets))
        for response in responses:
            if response.status not in (200, 401, 403, 404):  # 401 means that ACLs are off.
                raise ApiError(f"{name}: can't tell whether a token exists: {response}")
        return [response.body if response.ok else None for response in responses]

    def read_missing_rights(self, resource: str, names: Sequence[str]) -> dict[str, str]:
        """Returns the missing ACL rule for each name that the token may not read. Raises ApiError.

        Consul answers a narrow token with a shorter list, and status 200. So an object that a list lacks is absent only
        if the token may read its name. resource: such as key. The empty name stands for all.
        """
        if not self.login.is_given:
            return {}
        questions = [{"Resource": resource, "Segment": name, "Access": "read"} for name in names]
        parts = [questions[start : start + MAX_AUTHORIZATIONS] for start in range(0, len(names), MAX_AUTHORIZATIONS)]
        responses = self.send_with_any_token(*(call("POST", "internal/acl/authorize", body=part) for part in parts))
        for response in responses:
            if not response.ok and response.status != 401:  # 401 means that ACLs are off.
                raise ApiError(f"{self.transport.name}: can't ask for the rights of the token: {response}")
        answers = [answer for response in responses if response.ok for answer in response.body]
        denied = [answer.get("Segment", "") for answer in answers if not answer["Allow"]]
        return {name: format_read_rule(resource, name) for name in denied}

    def _take_bodies(
        self,
        name: str,
        requests: Sequence[Request],
        responses: Sequence[Response],
        is_accepted: Callable[[Response], bool],
    ) -> list[Any]:
        """Returns the bodies, with None for a 404. Raises ApiError for a response that isn't accepted.

        If the operator's own token lacks a right, it raises a plain DeployError, because waiting doesn't help.
        """
        for request, response in zip(requests, responses):
            if not is_accepted(response):
                text = f"{name}: {request.method} {request.path} failed: {response}"
                if self.login.lacks_right([text]):
                    rules = [rule for start, rule in RIGHTS.items() if request.path.startswith(f"/v1/{start}")]
                    right = f" The token needs `write` for `{rules[0]}`." if rules else ""
                    raise DeployError(f"{text}.{right} {SEE_PERMISSIONS}")
                raise ApiError(text)
        return [None if response.status == 404 else response.body for response in responses]


def format_read_rule(resource: str, name: str) -> str:
    """Returns the ACL rule that lets a token read this name. The empty name stands for all names."""
    keyword = resource if name else f"{resource}_prefix"
    return f'{keyword} "{name}" {{ policy = "read" }}'


def is_answer(response: Response) -> bool:
    """Whether the response has an answer, and not an error.

    Autopilot answers with 429 and its verdicts if a server is unhealthy. A rate limit has 429 and a text.
    """
    return response.status in (200, 404) or (response.status == 429 and isinstance(response.body, dict))


def is_agent_failure(response: Response) -> bool:
    """Whether the agent doesn't answer (status 0), or can't reach a leader. Another agent may do better."""
    if response.status != 500:
        return response.status == 0
    return any(text in str(response.body) for text in AGENT_FAILURES)


def is_refusal(response: Response) -> bool:
    """Whether Consul itself has rejected a write, so that it certainly had no effect. A timeout doesn't count."""
    return 400 <= response.status <= 500 and not is_agent_failure(response)


def is_token_rejected(response: Response) -> bool:
    return response.status == 403 or (response.status == 500 and "ACL" in str(response.body))
