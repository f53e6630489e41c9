using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class TenancyNotManaged : LintRule
{
    /// <param name="Key"><c>partition</c> or <c>namespace</c>.</param>
    private sealed record Mention(string Key, string Name, SourceSpan Span);

    public override void Check(Topology topology, Report report)
    {
        var tokens = topology.Agents.Any(a => a.Acl.IsOn) ? ", or policies and tokens in it" : "";
        foreach (var (key, name, span) in FindMentions(topology).DistinctBy(mention => (mention.Key, mention.Name)))
            report(
                span,
                $"ConsulGen doesn't create the {key} \"{name}\"{tokens}. Nothing can register in this {key} "
                    + $"until you create it.",
                $"Start the servers, then create the {key}, then start the agents that use it. `consulgen "
                    + $"explain tenancy-not-managed` shows the commands."
            );
    }

    /// <summary>
    /// Finds the partitions and namespaces that Enterprise agents use. In the community edition, other rules report
    /// them.
    /// </summary>
    private static List<Mention> FindMentions(Topology topology)
    {
        var mentions = new List<Mention>();
        foreach (var defined in topology.Definitions.Where(d => d.Agent.Version.IsEnterprise))
            foreach (var definition in defined.Services.Prepend(defined.Agent.Config))
                Add(definition, defined.Agent.Span);
        foreach (var external in topology.ExternalServices.Where(s => s.Agent.Version.IsEnterprise))
            Add(external.Service.Definition, external.Agent.Span);
        if (topology.Agents.Any(a => a.Version.IsEnterprise))
            foreach (var entry in topology.ConfigEntries)
                Add(entry.Body, entry.Body.Span);
        return mentions;

        void Add(MapValue definition, SourceSpan owner)
        {
            foreach (var (key, _, name) in Tenancy.Find(definition))
                mentions.Add(new(key.ToLowerInvariant(), $"{name}", name.Span.Exists ? name.Span : owner));
        }
    }
}
