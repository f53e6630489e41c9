namespace ConsulGen.Lint;

/// <remarks>Only servers use these tokens: agent/consul/leader.go, acl_replication.go.</remarks>
internal sealed class TokenNotForRole()
    : AgentKeyRule("token-not-for-role", Severity.Warning, "Clients have a token that only servers use")
{
    public override void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report)
    {
        if (
            visit.Key is not { IsSecret: true } key
            || key.IsRefusedElsewhere
            || key.IsEnterprise
            || key.AppliesToRole(agent.IsServer)
        )
            return;
        report(
            agent.PlaceOf(visit.Entry.Value),
            $"`{visit.Name}` is also set on clients, which never use it. Anyone who can read a client's files gets the "
                + $"token.",
            "Move this key to `servers.agent`."
        );
    }
}
