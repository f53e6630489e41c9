using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><c>consul exec</c> needs only a key, a session and an event, which any agent or server accepts.</remarks>
internal sealed class RemoteExecWithoutToken : LintRule
{
    private const string Key = "disable_remote_exec";

    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        foreach (var agent in topology.DistinctConfigs.Where(agent => agent.Config.Flag(Key) is false))
        {
            var paths = topology.Effects.AccessPaths.Where(path => path.Agent.Datacenter == agent.Datacenter);
            if (paths.FirstOrDefault(IsOpen) is { } open)
                report(
                    agent.SpanOf(agent.Config[Key]),
                    $"Anyone who can reach {open.Describe()} can run commands on {agent.Name} with `consul exec`, "
                        + $"because ACLs don't deny requests without a token.",
                    $"Remove `{Key}`, or set `acl: true`."
                );
        }
    }

    private static bool IsOpen(AccessPath path) =>
        path is { Access.ChangesData: true, Audience: > Audience.Members, NeedsCredentials: false }
        && WriteAllowList.LetsWrite(path);
}
