using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Reports keys with nothing after their colon. YAML reads them as null, which removes a setting, but <c>tls:</c> looks
/// as if it turned one on.
/// </summary>
internal static class EmptyValues
{
    public const string Rule = "empty-value";

    /// <summary>Checks the settings of one level.</summary>
    /// <param name="isRoot">The top level inherits nothing, so a section such as <c>services</c> can be empty.</param>
    internal static void Check(YamlMapping level, bool isRoot, FindingBag findings)
    {
        foreach (var entry in level.Entries)
        {
            if (LevelKey.Find(entry.Key.Text) is not { } key)
                continue;
            var isSection = key is { IsMap: true, IsSwitch: false, ShortFor: null };
            if (!isRoot || !isSection || !entry.Value.IsBlank)
                Check(entry.Key, entry.Value, findings, key.IsSwitch);
        }
    }

    internal static void Report(YamlScalar key, FindingBag findings, bool isSwitch = false)
    {
        var name = key.Text.Truncate();
        findings.Add(
            Rule,
            key.Span,
            $"`{name}` has no value. YAML reads that as `null`, which turns it off or removes it.",
            isSwitch
                ? $"Write `{name}: true` to turn it on, or `{name}: false` to turn it off."
                : "Add its value, or delete the key. To remove an inherited or default value, write `null`."
        );
    }

    private static void Check(YamlScalar key, YamlNode value, FindingBag findings, bool isSwitch = false)
    {
        if (value is YamlMapping mapping)
            foreach (var entry in mapping.Entries)
                Check(entry.Key, entry.Value, findings);
        else if (value is YamlSequence list)
            foreach (var item in list.Items.Where(item => item is not YamlScalar))
                Check(key, item, findings);
        // Skip a value that already has a finding. The schema check reports it where null isn't allowed.
        else if (value.IsBlank && !findings.IsFull && findings.Findings.All(f => f.Span != value.Span))
            Report(key, findings, isSwitch);
    }
}
