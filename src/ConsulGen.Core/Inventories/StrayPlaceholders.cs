using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Reports our placeholders in the blocks and templates that keep them as they are written. Other names in <c>${…}</c>
/// can belong to Prometheus, Consul or a shell there.
/// </summary>
public static partial class StrayPlaceholders
{
    public static void Report(YamlMapping root, FindingBag findings)
    {
        Visit(root["header"], "header");
        Visit(root["prometheus"], "prometheus");
        foreach (var key in Inventory.AclObjectKeys)
            Visit((root["acl"] as YamlMapping)?[key], $"acl.{key}");

        // A label is a constant, so nothing else can fill in a name there.
        void Visit(YamlNode? node, string block, bool isLabel = false)
        {
            if (node is YamlMapping map)
                foreach (var (key, value) in map.Entries)
                {
                    Visit(key, block);
                    Visit(value, block, isLabel || (block == "prometheus" && key.Text == "labels" && IsFlat(value)));
                }
            else if (node is YamlSequence list)
                foreach (var item in list.Items)
                    Visit(item, block);
            else if (node is YamlScalar scalar && Find(scalar.Text, isLabel) is { Success: true } found)
                findings.Add(
                    "invalid-placeholder",
                    scalar.Span,
                    $"`{found.Value.Truncate()}` would stay as it is, because placeholders don't work in `{block}`.",
                    "Write the value itself. To share it with other keys, use a YAML anchor."
                );
        }

        static bool IsFlat(YamlNode node) => node is YamlMapping map && map.Entries.All(e => e.Value is YamlScalar);

        static Match Find(string text, bool isLabel) => (isLabel ? AnyPlaceholder() : Placeholder()).Match(text);
    }

    /// <summary>Reports the placeholders in a template's file, unless it can define such a variable itself.</summary>
    /// <param name="name">The inventory's name of the file.</param>
    internal static void ReportInTemplate(ScalarValue name, string text, FindingBag findings)
    {
        var placeholders = TemplatePlaceholder().Matches(text);
        if (placeholders.Count == 0)
            return;
        var own = OwnVariable().Matches(text).Select(match => match.Groups["name"].Value).ToHashSet();
        if (placeholders.FirstOrDefault(one => !own.Contains(one.Groups["name"].Value)) is { } found)
            findings.Add(
                "placeholder-in-template",
                name.Span,
                $"`{found.Value.Truncate()}` stays as it is in {name.Text.Truncate()}, because templates use Liquid.",
                $"Write `{{{{ {found.Groups["name"].Value.Truncate()} }}}}` there."
            );
    }

    [GeneratedRegex(@"(?<![$\\])\$\{(?<name>address|datacenter|node_name|zone|vars\.[\w.]+)\}")]
    private static partial Regex TemplatePlaceholder();

    /// <summary>A variable of a script or of nginx, as in <c>zone=a</c>, <c>for zone in</c> or <c>$zone</c>.</summary>
    [GeneratedRegex(
        """
        (?<= \$ | \b(?:for|read)\ [\w\ -]{0,60} ) \b(?<name>\w+)
        | \b(?<name>(?>\w+)) = (?! ["']? \$\{ \k<name> \} )
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex OwnVariable();

    [GeneratedRegex(@"\$\{((vars|hosts|servers)\.[^}\s]+|servers)\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"\$\{[^}\s]+\}")]
    private static partial Regex AnyPlaceholder();
}
