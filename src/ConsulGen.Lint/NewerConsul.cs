using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Turns errors about unknown keys and values into warnings, if the agent's Consul is newer than ConsulGen. A team can
/// then use a new feature without waiting for a new ConsulGen.
/// </summary>
public static class NewerConsul
{
    public const string Rule = "unknown-to-known-releases";

    /// <summary>
    /// Softens the findings of the schema and of ACL rules, which are read before any host has a version. Lint rules
    /// know their agent, and decide themselves.
    /// </summary>
    public static void SoftenFindings(Topology topology, FindingBag findings)
    {
        if (!findings.Findings.Any(f => f.IsUnknownToConsul))
            return;
        var newer = topology.DistinctAgents.Where(agent => agent.Version.IsNewerThanKnown).ToList();
        var older = topology.DistinctAgents.Where(agent => !agent.Version.IsNewerThanKnown).ToList();
        var readByNewer = newer.SelectMany(ListSpans).ToHashSet();
        var readByOlder = older.SelectMany(ListSpans).ToHashSet();
        // A value that is in no agent's files, such as an ACL rule, is read by the servers. So their version decides.
        var areServersNewer = newer.Count > 0 && !older.Exists(agent => agent.IsServer);
        findings.Replace(f => f.IsUnknownToConsul && IsOnlyForNewer(f.Span) ? CreateWarning(f.Span) : f);

        bool IsOnlyForNewer(SourceSpan span) =>
            span.Exists && !readByOlder.Contains(span) && (areServersNewer || readByNewer.Contains(span));
    }

    internal static Finding CreateWarning(SourceSpan span) =>
        new(
            Rule,
            Severity.Warning,
            span,
            $"This is unknown to Consul {ConsulVersion.Newest}, the newest release that ConsulGen knows.",
            "Check its spelling in the documentation of your Consul. The bundle has it as you wrote it."
        );

    private static IEnumerable<SourceSpan> ListSpans(Agent agent) =>
        agent
            .Services.Select(service => service.Definition)
            .Append(agent.Config)
            .SelectMany(settings => settings.Leaves())
            .Select(value => value.Span);
}
