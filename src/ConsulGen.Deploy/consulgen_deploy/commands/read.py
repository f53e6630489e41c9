"""For `consulgen import --hosts`: sends its GET requests to Consul through a server, with the management token."""

from ..consul.api import Json, Request, Response
from ..model.errors import DeployError
from ..phases.survey import ask_agents
from ..phases.takeover import ask_for_settings
from ..run.deployment import Deployment


def answer_requests(deployment: Deployment) -> None:
    primary = deployment.datacenters[0]
    if primary not in deployment.apis or not any(agent.leader for agent in ask_agents(deployment, primary)):
        raise DeployError(f"No agent of {primary} reports a leader. Run `consulgen status`.")
    answers: list[Json] = []
    while paths := deployment.environment.operator.exchange(answers):
        if paths[0].startswith("@"):  # @DATACENTER/HOST stands for the settings of that agent.
            hosts = [deployment.contract.hosts[path[1:]] for path in paths]
            outcomes = map(ask_for_settings(deployment, hosts).get, hosts)
            answers = [{"problem": str(one)} if isinstance(one, DeployError) else {"value": one} for one in outcomes]
        else:
            responses = deployment.apis[primary].send(*(Request("GET", f"/v1/{path}") for path in paths))
            answers = [describe(response) for response in responses]


def describe(response: Response) -> Json:
    """Converts a response to an `Answer` of ObservedCluster.cs."""
    return {"value": response.body} if response.ok else {"problem": None if response.status == 404 else f"{response}."}
