using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Without a token, requests can do everything that no rule forbids. Tested with 1.10.11 and 1.18.2.</remarks>
internal sealed class RemoteScriptChecks : LintRule
{
    private const string Key = "enable_script_checks";
    private const string Local = "enable_local_script_checks";

    /// <summary>For each agent that has one, a path by which a caller without a token can register a script.</summary>
    public static IEnumerable<AccessPath> FindOpenPaths(Topology topology) =>
        topology
            .Effects.AccessPaths.Where(path => path.IsApi && path.Agent.Config.Flag(Key) is true)
            .Where(path => path.Audience > Audience.Members && WriteAllowList.LetsWrite(path))
            .Where(path => path.Access.ControlsAgent || LetsAnonymousRegister(path.Agent, topology))
            .DistinctBy(path => path.Agent.BundlePath);

    public override void Check(Topology topology, Report report)
    {
        foreach (var path in FindOpenPaths(topology))
        {
            var agent = path.Agent;
            var way = path.Site is null ? $"the agent's {path.Port.ToUpperInvariant()} port" : "the site";
            report(
                agent.SpanOf(agent.Config[Key]),
                $"Anyone who can reach {way} can run commands on the host, because `{Key}` is on and "
                    + $"{DescribeCause(path, topology)}.",
                AgentKeys.Instance.Find(Local) is { } local && local.IsKnownTo(agent.Version)
                    ? $"Replace `{Key}` with `{Local}: true`. The agent then runs only commands from its own "
                        + $"configuration files."
                    : "Set `client_addr: 127.0.0.1`, or turn on ACLs with `default_policy: deny`."
            );
        }
    }

    private static bool LetsAnonymousRegister(Agent agent, Topology topology) =>
        topology.AclDefinitions.Anonymous is not null
        && topology.Effects.Rights.FindDefault(agent) is { } anonymous
        && anonymous.Rights.Grants.Any(grant => grant is { Kind: "service" or "node", Access: "write" });

    private static string DescribeCause(AccessPath path, Topology topology)
    {
        if (!path.Access.ControlsAgent)
            return "the anonymous token may register checks";
        var datacenter = topology.Datacenters.First(d => d.Name == path.Agent.Datacenter);
        var hasAcls = path.Agent.Acl.IsOn && !AnonymousAccess.ServersLackAcls(datacenter);
        return hasAcls ? "the agent's ACLs allow by default" : "the agent checks no ACLs";
    }
}
