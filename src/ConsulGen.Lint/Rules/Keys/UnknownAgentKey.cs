using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnknownAgentKey : DeclaredKeyRule
{
    private const string Remove = "Remove it.";

    protected override bool CheckKey(in AgentKeyWalk.Visit visit, Topology topology, Report report)
    {
        if (visit.Key is not null)
            return true;
        // Enterprise accepts `namespace` and `partition` here. Only the community edition rejects them (all versions).
        if (visit.Version.IsEnterprise && IsTenancyKey(visit))
            return false;
        if (AgentKeys.Instance.ResolveAlias(visit.Prefix, visit.Entry.Key) is not null)
            return false;
        ReportKey(visit, report);
        return false;
    }

    private static void ReportKey(AgentKeyWalk.Visit visit, Report report)
    {
        var names = AgentKeys.Instance.GetChildren(visit.Prefix).Select(k => k.Name);
        var respelled = names.FirstOrDefault(name => HasSameLetters(name, visit.Entry.Key));
        var close = respelled ?? Suggestion.For(visit.Entry.Key, names);
        var isTypo = respelled is not null || (close is not null && Suggestion.IsTypo(visit.Entry.Key, close));
        var isSure = respelled is not null || Suggestion.IsSure(visit.Entry.Key, close, names);
        if (close is not null && string.Equals(close, visit.Entry.Key, StringComparison.OrdinalIgnoreCase))
            report(
                visit.Entry.KeySpan,
                $"`{visit.Name}` should be `{close}`. Consul accepts both, but if both are set, it ignores "
                    + $"`{visit.Name}`.",
                $"Rename the key to `{close}`.",
                visit.Rename(close),
                condition: "spelling"
            );
        else
            ReportUnknown();

        void ReportUnknown()
        {
            var message = $"Consul refuses to start, because `{visit.Name}` is not a configuration key.";
            // As the opposite of `tags+`. Without its minus, it would keep exactly the items that it should remove.
            var removes = close is not null && visit.Entry.Key == close + "-";
            var help = SuggestArguments(visit)
                ?? (removes ? $"To drop an inherited item, list all others in `{close}`." : null)
                ?? ReplacedKeys.ReplacementFor(visit.Name)
                ?? (close is not null ? $"Did you mean `{close}`?" : SuggestOtherPath(visit));
            var fix = isSure && !removes ? visit.Rename(close!) : null;
            report(
                visit.Entry.KeySpan,
                message,
                help,
                fix,
                mayBeNew: visit.IsNewerConsul && !isTypo,
                fileHelp: IsInventoryKey(visit) && close is null ? "Remove it." : null,
                condition: "unknown"
            );
        }
    }

    /// <summary>Turns the command line of a check into its <c>args</c>. Null for other keys.</summary>
    private static string? SuggestArguments(AgentKeyWalk.Visit visit) =>
        (visit.Name, visit.Entry.Value) switch
        {
            ("check.script" or "check.command", ScalarValue { Text: [_, ..] line }) =>
                $"Replace it with `args`. {CommandArguments.SuggestList("args", line)}",
            ("service.script", ScalarValue { Text: [_, ..] line }) =>
                $"Add a `check` with an `interval` and `args`. {CommandArguments.SuggestList("args", line)}",
            _ => null,
        };

    private static bool IsTenancyKey(AgentKeyWalk.Visit visit) =>
        visit is { Prefix: "service." or "check.", Entry.Key: "namespace" or "partition" };

    /// <summary>Whether a key is a name as Consul's API spells it, such as <c>EnableTagOverride</c>.</summary>
    private static bool HasSameLetters(string name, string key) =>
        name.Replace("_", "", StringComparison.Ordinal).Equals(key, StringComparison.OrdinalIgnoreCase);

    private static bool IsInventoryKey(AgentKeyWalk.Visit visit) =>
        visit is { Prefix: "", Entry.Key: var key }
        && (key is "Kind" or "kind" || LevelKey.Find(key) is not null || InventorySchema.HasKey("consul", key));

    /// <summary>Suggests another place or a longer name for the key.</summary>
    private static string SuggestOtherPath(AgentKeyWalk.Visit visit)
    {
        if (visit.Prefix.Length == 0 && visit.Entry.Key is "Kind" or "kind")
            return "If this is a configuration entry, move all its keys to `config_entries`, outside `agent`.";
        if (visit.Prefix.Length == 0 && LevelKey.Find(visit.Entry.Key) is not null)
            return "This is a key of ConsulGen. Move it out of `agent`, and put it beside it.";
        if (visit.Prefix.Length == 0 && InventorySchema.HasKey("consul", visit.Entry.Key))
            return $"This is a key of ConsulGen. Write `consul: {{ {visit.Entry.Key}: … }}` beside `agent`.";
        if (IsTenancyKey(visit))
            return "Remove it. Only Consul Enterprise has this key.";
        if (visit is { Prefix: "service." or "check.", Entry.Key: "datacenter" })
            return "Remove it. It is registered in the datacenter of its host.";
        if (visit.Prefix == "config_entries.")
            return "Put each configuration entry into the list `config_entries.bootstrap`.";
        if (AgentKeys.Instance.Find(visit.Prefix, "enable_" + visit.Entry.Key) is { } flag)
            return $"Did you mean `{flag.Name}`?";
        var paths = AgentKeys
            .Instance.All.Where(key => key.Name == visit.Entry.Key && IsCurrent(key, visit.Version))
            .Select(key => key.Path)
            .Where(path => !IsInListOrMap(path))
            .ToList();
        // A service's `interval` belongs to its check, and not to another block with such a key.
        if (visit.Prefix == "service." && paths.Contains($"check.{visit.Entry.Key}"))
            return "Move it into the service's `check`.";
        if (paths.Count == 0 && FindLongerName(visit) is { } longer)
            return $"Did you mean `{longer}`?";
        return paths.Count switch
        {
            0 when AgentKeys.Instance.All.All(key => key.Name != visit.Entry.Key) =>
                KeyOwners.Suggest(visit.Entry.Key) ?? Remove,
            0 or > 4 => Remove,
            1 => $"Move it to `{paths[0]}`.",
            _ => $"Move it to one of {string.Join(", ", paths.Select(p => $"`{p}`"))}.",
        };
    }

    /// <summary>The only key in the same block that has more words before or after the unknown one.</summary>
    private static string? FindLongerName(AgentKeyWalk.Visit visit)
    {
        var keys = AgentKeys
            .Instance.GetChildren(visit.Prefix)
            .Where(key => key.Name.Contains(visit.Entry.Key, StringComparison.Ordinal) && IsCurrent(key, visit.Version))
            .Where(key => $"_{key.Name}_".Contains($"_{visit.Entry.Key}_", StringComparison.Ordinal))
            .ToList();
        return keys.Count == 1 ? keys[0].Name : null;
    }

    private static bool IsCurrent(AgentKey key, ConsulVersion version) =>
        !key.IsInternal && key.Deprecated is null && key.IsKnownTo(version);

    /// <summary>Whether a path has <c>[]</c> for any item, or <c>*</c> for any name.</summary>
    private static bool IsInListOrMap(string path) => path.AsSpan().ContainsAny('[', '*');
}
