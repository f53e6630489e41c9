using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UiWithoutAcl : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var paths = topology.Effects.AccessPaths.Where(path =>
            path is { Access.IsOpen: true, IsApi: true, Site: null, Agent.Security.Ui: not null }
            && path is { Audience: > Audience.Members, NeedsCredentials: false }
        );
        var open =
            from path in paths.DistinctBy(path => path.Agent.BundlePath)
            group path.Agent by (path.Agent.Security.Ui!.Span, path.Access);
        foreach (var agents in open)
            report.ForHosts(
                agents,
                _ => agents.Key.Span,
                hosts => $"Anyone who can open the web UI of {hosts} can "
                    + $"{agents.Key.Access.Describe()}. {agents.Key.Access.DescribeCause().Capitalize()}.",
                $"{agents.Key.Access.SuggestMissingSettings(agents.First()) ?? "Set `acl: true`."} To accept the risk, "
                    + $"add `ui-without-acl: \"your reason\"` to `lint.ignore`."
            );
    }
}
