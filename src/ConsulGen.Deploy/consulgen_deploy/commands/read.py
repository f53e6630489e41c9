"""For `consulgen import --hosts`: sends its GET requests to Consul through a server, with the management token."""

from ..consul.api import Json, Request, Response
from ..model.errors import DeployError
from ..phases.survey import ask_agents
from ..run.deployment import Deployment


def answer_requests(deployment: Deployment) -> None:
    primary = deployment.datacenters[0]
    if primary not in deployment.apis or not any(agent.leader for agent in ask_agents(deployment, primary)):
        raise DeployError(f"No agent of {primary} reports a leader. Run `consulgen status`.")
    responses: list[Response] = []
    while paths := deployment.environment.operator.exchange([describe(response) for response in responses]):
        responses = deployment.apis[primary].send(*(Request("GET", f"/v1/{path}") for path in paths))


def describe(response: Response) -> Json:
    """Converts a response to an `Answer` of ObservedCluster.cs."""
    return {"value": response.body} if response.ok else {"problem": None if response.status == 404 else f"{response}."}
