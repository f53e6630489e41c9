"""Reads another team's cluster with the agent tokens of the inventory's clients. Each sees only its own node."""

from dataclasses import replace

from ..consul.api import Request, Response, Transport

NODE_PATHS = ("/v1/catalog/node/", "/v1/health/node/")
MEMBERS_PATH = "/v1/agent/members"
LIST_PATHS = (
    MEMBERS_PATH,
    "/v1/catalog/nodes",
    "/v1/catalog/service/",
    "/v1/health/state/",
    "/v1/health/service/",
)


class ClientTokens:
    """A transport that asks about a node with that node's token, and joins the lists that the tokens get."""

    def __init__(self, transport: Transport, tokens: dict[str, str]) -> None:
        """`tokens` has the agent token of each client, by node name."""
        self.name = transport.name
        self._transport = transport
        self._tokens = tokens

    def send(self, requests: list[Request]) -> list[Response]:
        responses = self._transport.send([self._choose_token(request) for request in requests])
        return [self._complete_list(request, response) for request, response in zip(requests, responses)]

    def _complete_list(self, request: Request, response: Response) -> Response:
        """If the response is a list, adds the items that only the other clients' tokens may see."""
        if not response.ok or not request.path.startswith(LIST_PATHS):
            return response
        items = list(response.body or [])
        if request.path.startswith(MEMBERS_PATH):
            # The run's own token sees these nodes, so their tokens need no further requests.
            for member in items:
                self._tokens.pop(member["Name"], None)

        other_tokens = set(self._tokens.values()) - {request.token}
        if other_tokens:
            for other in self._transport.send([replace(request, token=token) for token in other_tokens]):
                if other.ok:
                    items += [item for item in other.body or [] if item not in items]
        return Response(200, items)

    def read_file(self, path: str) -> str:
        return self._transport.read_file(path)

    def _choose_token(self, request: Request) -> Request:
        """Returns the request with a client's token if it asks about that client's node, and otherwise unchanged."""
        path, _, _ = request.path.partition("?")
        node = path.rpartition("/")[2] if path.startswith(NODE_PATHS) else ""
        return replace(request, token=self._tokens.get(node, request.token))
