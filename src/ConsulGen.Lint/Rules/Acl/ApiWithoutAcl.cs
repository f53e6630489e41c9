using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ApiWithoutAcl : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Agents with `ui` are left out, because the rule ui-without-acl reports them.
        var paths = topology.Effects.AccessPaths.Where(path =>
            path is { Access.IsOpen: true, IsApi: true, Site: null, AdmitsStrangers: true, Agent.Security.Ui: null }
        );
        var open =
            from path in paths.DistinctBy(path => path.Agent.BundlePath)
            group path.Agent by (Span: Listening.SpanOf(path.Agent, path.Port).SpanOr(path.Agent), path.Access);
        foreach (var agents in open)
        {
            var (span, access) = agents.Key;
            var help = access.SuggestMissingSettings(agents.First()) ?? "Set `acl: true` and `tls: { https: true }`.";
            report.ForHosts(
                agents,
                _ => span,
                hosts => $"Anyone who can reach {hosts} can {access.Describe()}. The API listens on "
                    + $"the network, and {access.DescribeCause()}.",
                $"{help} Or set `firewall: nftables`, or listen only on 127.0.0.1.",
                fileHelp: "Turn on ACLs with `default_policy: deny` on servers and clients, or let the API listen "
                    + "only on 127.0.0.1."
            );
        }
    }
}
