using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Reports and removes values that a shell or a template fills in before Consul reads them.</summary>
internal static partial class UnresolvedValues
{
    /// <summary>These blocks can contain commands and any text, so their values are only reported.</summary>
    private static readonly ImmutableHashSet<string> FreeText =
    [
        "checks",
        "config_entries",
        "node_meta",
        "services",
        "ui_config",
        "watches",
    ];

    /// <param name="config">Its secrets are already references.</param>
    public static MapValue Remove(MapValue config, FindingBag findings) =>
        Remove(config, [], findings) as MapValue ?? MapValue.Empty;

    /// <returns>Null if nothing is left.</returns>
    private static Value? Remove(Value value, ImmutableArray<string> path, FindingBag findings)
    {
        // Claim assertions stay, because Consul itself replaces ${node} and the like in them.
        if (path.LastOrDefault() == "claim_assertions")
            return value;
        switch (value)
        {
            case ScalarValue { Text: var text }
                when (TemplateText.FirstIn(WithoutOwn(text, path)) ?? TemplateText.NameIn(text, path[^1])) is { } found:
                var isKept = FreeText.Contains(path[0]);
                var name = TruncatedText.Truncate(string.Join('.', path));
                findings.Add(
                    isKept ? ImportRules.Assumed : ImportRules.Todo,
                    value.Span,
                    $"`{name}` contains {TemplateText.Describe(found)}"
                        + (isKept ? ". The inventory has it unchanged." : ", whose value isn't in these files."),
                    isKept ? "If a script or template replaces it, set the real value." : HelpFor(name)
                );
                return isKept ? value : null;
            case ListValue { Items.IsEmpty: false } list:
                var items = list.Items.Select(i => Remove(i, path, findings)).OfType<Value>().ToImmutableArray();
                return items.IsEmpty ? null : list.With(items);
            case MapValue { IsEmpty: false } map:
                var entries = new List<Entry>();
                foreach (var entry in map.Entries)
                    if (Remove(entry.Value, path.Add(entry.Key), findings) is { } rest)
                        entries.Add(entry with { Value = rest });
                return entries.Count == 0 ? null : MapValue.Sorted(entries, map.Origin);
            default:
                return value;
        }
    }

    /// <summary>Leaves out the placeholders that Consul's UI fills in.</summary>
    private static string WithoutOwn(string text, ImmutableArray<string> path) =>
        path is ["ui_config", "dashboard_url_templates", ..] ? DashboardPlaceholder().Replace(text, "") : text;

    [GeneratedRegex(@"\{\{\s*(Datacenter|Service\.(Name|Namespace|Partition))\s*\}\}")]
    private static partial Regex DashboardPlaceholder();

    private static string HelpFor(string key) =>
        key switch
        {
            "node_name" => "Rename the host in the inventory.",
            "datacenter" => "Move the host from dc1 to its datacenter.",
            "server" => "If the host is a server, move it below `servers`.",
            _ => $"Set `{key}` in the inventory.",
        };
}
