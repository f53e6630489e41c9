using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Turns the unknown words of a newer Consul into warnings, so that no team waits for ConsulGen.</summary>
public static class NewerConsul
{
    private const string Rule = "unknown-to-known-releases";

    /// <summary>The rules that report nothing but words that Consul doesn't know.</summary>
    private static readonly ImmutableHashSet<string> RulesForWords =
    [
        "config-entry-key",
        "unknown-agent-key",
        "unknown-ca-provider",
        "unknown-log-level",
        "unknown-service-kind",
        "unknown-syslog-facility",
        "unknown-tls-version",
    ];

    public static void SoftenFindings(Topology topology, FindingBag findings)
    {
        if (!topology.DistinctConfigs.Any(IsNewer))
            return;
        var older = topology.DistinctConfigs.Where(agent => !IsNewer(agent)).ToList();
        // Servers read the rest, such as configuration entries and ACL rules.
        var hasOlderServer = older.Any(agent => agent.IsServer);
        var ofOlder = older.SelectMany(agent => ListSpans(agent.Config)).ToHashSet();
        var ofNewer = topology.DistinctConfigs.Where(IsNewer).SelectMany(agent => ListSpans(agent.Config)).ToHashSet();
        findings.Replace(f => IsAboutWord(f, topology) && IsOnlyForNewer(f.Span) ? Soften(f) : f);

        bool IsOnlyForNewer(SourceSpan span) => !ofOlder.Contains(span) && (!hasOlderServer || ofNewer.Contains(span));
    }

    private static bool IsNewer(Agent agent) =>
        agent.Version > ConsulVersion.Newest && ReleaseLine.CanExist(agent.Version);

    private static IEnumerable<SourceSpan> ListSpans(Value value) =>
        value is MapValue map
            ? map.Entries.SelectMany(entry => ListSpans(entry.Value).Append(entry.KeySpan))
            : value.ListItems<MapValue>().SelectMany(ListSpans).Concat(value.Leaves().Select(leaf => leaf.Span));

    private static bool IsAboutWord(Finding finding, Topology topology) =>
        finding.Span.Exists
        && (
            finding.IsUnknownToConsul
            || RulesForWords.Contains(finding.Rule)
            || topology.AllConfigEntries.Any(entry => IsUnknownKindAt(finding, entry))
        );

    private static bool IsUnknownKindAt(Finding finding, ConfigEntry entry) =>
        finding.Rule == "invalid-config-entry"
        && entry.Body["kind"] is ScalarValue { Text.Length: > 0 } kind
        && kind.Span == finding.Span
        && !AllowedValues.ConfigEntryKinds.KnownTo(ConsulVersion.Newest with { Edition = "ent" }).Contains(kind.Text);

    private static Finding Soften(Finding finding) =>
        new(
            Rule,
            Severity.Warning,
            finding.Span,
            $"This is unknown to Consul {ConsulVersion.Newest}, the newest release that ConsulGen knows.",
            "Check its spelling in the documentation of your Consul. The bundle has it as you wrote it."
        );
}
