using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class TenancyNotManaged : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var reported = new HashSet<(string, string)>();
        var tokens = topology.Agents.Any(a => a.Acl.IsOn) ? ", or policies and tokens in it" : "";
        // Other rules report partitions and namespaces in the community edition.
        foreach (var defined in topology.Definitions.Where(d => d.Agent.Version.IsEnterprise))
            foreach (var definition in defined.Services.Prepend(defined.Agent.Config))
                Check(definition, defined.Agent.Span);
        foreach (var external in topology.ExternalServices.Where(s => s.Agent.Version.IsEnterprise))
            Check(external.Service.Definition, external.Agent.Span);
        if (topology.Agents.Any(a => a.Version.IsEnterprise))
            foreach (var entry in topology.ConfigEntries)
                Check(entry.Body, entry.Body.Span);

        void Check(MapValue definition, SourceSpan otherwise)
        {
            foreach (var entry in Tenancy.Find(definition))
            {
                // One finding for each partition or namespace.
                var key = entry.Key.ToLowerInvariant();
                var name = entry.Value.ToString() ?? "";
                if (reported.Add((key, name)))
                    report(
                        entry.Value.Span.Exists ? entry.Value.Span : otherwise,
                        $"ConsulGen doesn't create the {key} \"{name}\"{tokens}. Nothing can register in this {key} "
                            + $"until you create it.",
                        $"Start the servers, then create the {key}, then start the agents that use it. `consulgen "
                            + $"explain tenancy-not-managed` shows the commands."
                    );
            }
        }
    }
}
