using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AgentKeyVersion : DeclaredKeyRule
{
    protected override bool CheckKey(in AgentKeyWalk.Visit visit, Topology topology, Report report)
    {
        if (visit.Key is not { } key)
            return false;
        // ConsulGen doesn't know the keys of versions before the oldest supported one. The rule unsupported-version
        // reports these versions.
        if (visit.Version < ConsulVersion.Oldest || key.IsKnownTo(visit.Version))
            return true;
        // deprecated-agent-key reports keys that only cause a warning.
        if (key.ToleratedFrom is { } tolerated && visit.Version >= tolerated)
            return false;
        if (!key.IsIntroducedAtOrBefore(visit.Version))
            report(
                visit.Entry.KeySpan,
                $"Consul {visit.Version} refuses to start, because `{visit.Name}` needs Consul "
                    + $"{key.Since.FirstAfter(visit.Version)}.",
                OlderSpelling(key, visit.Entry.Value, visit.Version),
                KeyRenames.FindFix(visit.Entry.KeySpan, topology),
                cause: visit.Name,
                condition: "too-new"
            );
        else
            report(
                visit.Entry.KeySpan,
                $"Consul {visit.Version} refuses to start, because `{visit.Name}` was removed in Consul {key.Removed}.",
                key.ReplacementFor(visit.Version)?.Advice ?? "Remove it.",
                cause: visit.Name,
                condition: "removed"
            );
        return false;
    }

    /// <summary>The older key, or for a block the older keys for its content.</summary>
    private static string OlderSpelling(AgentKey key, Value value, ConsulVersion version)
    {
        var paths = ListLeafPaths(key.Path, value);
        var older = paths.SelectMany(path => FindOlderKeys(path, version)).Distinct().ToList();
        return older.Count > 0
            ? $"Use {string.Join(", ", older.Select(k => $"`{k}`"))} instead."
            : $"Remove the key, or upgrade the host to Consul {key.Since.FirstAfter(version)}.";
    }

    private static IEnumerable<string> FindOlderKeys(string path, ConsulVersion version)
    {
        var known = AgentKeys
            .Instance.All.Where(k => k.IsKnownTo(version) && k.Replacements.Any(r => r.Key == path))
            .ToList();
        var current = known.Where(k => k.Deprecated is not { } deprecated || version < deprecated).ToList();
        return (current.Count > 0 ? current : known).Select(k => k.Path);
    }

    private static IEnumerable<string> ListLeafPaths(string path, Value value) =>
        value is MapValue { IsEmpty: false } map
            ? map.Entries.SelectMany(e => ListLeafPaths($"{path}.{e.Key}", e.Value))
            : [path];
}
