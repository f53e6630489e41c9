"""Reads another team's cluster with the tokens of our clients. Each of these may see only its own node."""

from dataclasses import replace

from ..consul.api import Request, Response, Transport

NODE_PATHS = ("/v1/catalog/node/", "/v1/health/node/")
LIST_PATHS = (
    "/v1/agent/members",
    "/v1/catalog/nodes",
    "/v1/catalog/service/",
    "/v1/health/state/",
    "/v1/health/service/",
)


class ClientTokens:
    """A transport that asks about a node with that node's token, and joins the lists that the tokens get."""

    def __init__(self, transport: Transport, tokens: dict[str, str]) -> None:
        """The tokens are by node name. It drops those of the nodes that a request's own token turns out to see."""
        self.name = transport.name
        self._transport = transport
        self._tokens = tokens

    def send(self, requests: list[Request]) -> list[Response]:
        responses = self._transport.send([self._choose_token(request) for request in requests])
        for number, (request, response) in enumerate(zip(requests, responses)):
            if not response.ok or not request.path.startswith(LIST_PATHS):
                continue
            items = list(response.body or [])
            for member in items if request.path.startswith(LIST_PATHS[0]) else []:
                self._tokens.pop(member["Name"], None)
            others = [replace(request, token=token) for token in set(self._tokens.values()) - {request.token}]
            for other in self._transport.send(others) if others else []:
                items += [item for item in other.body or [] if item not in items] if other.ok else []
            responses[number] = Response(200, items)
        return responses

    def read_file(self, path: str) -> str:
        return self._transport.read_file(path)

    def _choose_token(self, request: Request) -> Request:
        node = request.path.rpartition("/")[2] if request.path.startswith(NODE_PATHS) else ""
        return replace(request, token=self._tokens.get(node, request.token))
