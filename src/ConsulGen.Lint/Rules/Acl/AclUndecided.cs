using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>ConsulGen doesn't turn ACLs on by default, because that would change running clusters.</remarks>
internal sealed class AclUndecided : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // One line fixes all datacenters, so there is only one finding.
        foreach (var datacenter in topology.Datacenters.Where(d => !d.Servers.Any(server => server.Acl.IsOn)))
        {
            var paths = topology.Effects.AccessPathsIn(datacenter);
            if (paths.FirstOrDefault(path => LetsStrangersWrite(path) && IsUndecided(path.Agent)) is not { } open)
                continue;
            report(
                open.Span.Exists ? open.Span : datacenter.Span,
                $"Anyone who can reach {open.Describe()} can {open.Access.Describe()}, and the inventory doesn't say "
                    + $"that ACLs are off on purpose.",
                "Add `gossip: true`, `tls: true` and `acl: true` at the top of the inventory. For a running cluster, "
                    + "`consulgen plan` shows the steps. If you trust the whole network, add `acl: false` instead, "
                    + "which changes no host."
            );
            return;
        }
    }

    private static bool LetsStrangersWrite(AccessPath path) =>
        path is { AdmitsStrangers: true, Access.IsOpen: true } && WriteAllowList.LetsWrite(path);

    private static bool IsUndecided(Agent agent) =>
        agent is { IsManaged: true, DeclinesAcls: false, Security.Acl: null, Acl.IsOn: false }
        && agent.Config.Map("acl").Flag("enabled") is null;
}
