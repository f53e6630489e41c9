using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class SiteUnprotected : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var open = topology.Effects.AccessPaths.Where(path => path is { Site.RestrictsCallers: false });
        foreach (var path in open.Where(path => path.Access.IsOpen).DistinctBy(path => path.Span))
        {
            var help = $"{path.Access.SuggestMissingSettings(path.Agent) ?? "Set `acl: true`."} Or set "
                + "`site.auth_basic_user_file` or `site.allow`.";
            if (!path.Site!.Includes.IsEmpty)
                help += " If your `include` protects it, add `site-unprotected: \"your reason\"` to `lint.ignore`.";
            report(
                path.Span,
                $"Anyone who can reach the site can {path.Access.Describe()}, because it has no password and no "
                    + $"`allow`, and {path.Access.DescribeCause()}.",
                help
            );
        }
    }
}
