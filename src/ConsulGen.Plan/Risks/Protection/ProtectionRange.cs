using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// The best and the worst protected ones of some running agents. They stand for the rest, so that thousands of new
/// agents aren't each compared with thousands of running ones.
/// </summary>
internal sealed class ProtectionRange(Protection protection, IEnumerable<Agent> agents)
{
    private List<Agent> Best => field ??= FindExtremes((agent, known) => protection.IsLost(agent, known));

    private List<Agent> Worst => field ??= FindExtremes((agent, known) => protection.IsLost(known, agent));

    public bool AnyHasMore(Agent next) => Best.Exists(agent => protection.IsLost(agent, next));

    /// <summary>False if there is no agent.</summary>
    public bool AllHaveMore(Agent next) => Worst.Count > 0 && Worst.TrueForAll(agent => protection.IsLost(agent, next));

    /// <summary>Some protections compare only agents that agree in these.</summary>
    private static (bool HasHttps, bool HasGrpcTls, bool Denies) DescribeKind(Agent agent) =>
        (agent.Ports.Https.IsOpen, agent.Ports.GrpcTls.IsOpen, agent.Acl.DeniesByDefault);

    /// <summary>Keeps all of the few servers, and each client that goes beyond those before it.</summary>
    private List<Agent> FindExtremes(Func<Agent, Agent, bool> goesBeyond)
    {
        var extremes = new List<Agent>();
        foreach (var alike in agents.GroupBy(DescribeKind))
        {
            var kept = new List<Agent>();
            foreach (var agent in alike)
                if (agent.IsServer || kept.TrueForAll(known => goesBeyond(agent, known)))
                    kept.Add(agent);
            extremes.AddRange(kept);
        }

        return extremes;
    }
}
