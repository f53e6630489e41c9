"""For `consulgen import --hosts`: sends its GET requests to Consul through a server, with the management token."""

from __future__ import annotations

from ..consul.api import Json, Request, Response
from ..model.errors import DeployError
from ..phases.inspection.agents import observe_agents
from ..phases.inspection.takeover import read_agent_settings
from ..run.run import Run


def answer_requests(run: Run) -> None:
    """Answers each list of paths that `consulgen import` sends, until it sends an empty one.

    A path is below /v1/, such as "acl/policies". The path "@DATACENTER/HOST" stands for that agent's own settings. One
    list has only one of the two forms.
    """
    primary = run.selection.datacenters[0]
    if not any(agent.leader for agent in observe_agents(run, primary)):
        raise DeployError(f"No agent of {primary} reports a leader. Run `consulgen status`.")
    answers: list[Json] = []
    while paths := run.operator.exchange(answers):
        if paths[0].startswith("@"):
            hosts = [run.contract.hosts[path.removeprefix("@")] for path in paths]
            outcomes = read_agent_settings(run.connections, hosts)
            answers = [convert_settings(outcomes[host]) for host in hosts]
        else:
            responses = run.connections.apis[primary].send(*(Request("GET", f"/v1/{path}") for path in paths))
            answers = [convert_response(response) for response in responses]


def convert_response(response: Response) -> Json:
    """Returns the response as an `Answer` of ObservedCluster.cs. Something that doesn't exist is no problem."""
    if response.ok:
        return {"value": response.body}
    return {"problem": None if response.status == 404 else f"{response}."}


def convert_settings(outcome: Json | DeployError) -> Json:
    return {"problem": str(outcome)} if isinstance(outcome, DeployError) else {"value": outcome}
