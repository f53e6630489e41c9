using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class KeyNotForRole : AgentKeyRule
{
    public override void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report)
    {
        if (visit.Key is not { IsRefusedElsewhere: true } key || key.AppliesToRole(agent.IsServer))
            return;
        // Zero is the same as no timeout (agent/config/builder.go).
        if (key.Type == "duration" && GoDuration.Seconds(visit.Entry.Value.ToString()) == 0)
            return;
        var others = agent.IsServer ? "clients" : "servers";
        report(
            agent.SpanOf(visit.Entry.Value),
            $"{(agent.IsServer ? "Servers" : "Clients")} refuse to start with `{visit.Name}`, because it is only for "
                + $"{others}.",
            $"Move it to `{others}.agent`.",
            fileHelp: FileHelps.MoveToRole
        );
    }
}
