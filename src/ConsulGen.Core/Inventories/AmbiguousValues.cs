using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Reports values without quotes that don't mean what they look like, where the schema has no type that would show it.
/// </summary>
public static partial class AmbiguousValues
{
    private const string Rule = "ambiguous-value";

    [Flags]
    private enum Checks
    {
        None = 0,

        /// <summary>A template or another program could take the text <c>no</c> for true.</summary>
        Words = 1,

        /// <summary>A number is written as a number, without its spelling.</summary>
        Numbers = 2,
    }

    public static void Report(YamlMapping root, FindingBag findings) =>
        Report(root, Checks.Words | Checks.Numbers, findings);

    /// <summary>Reports only numbers. The words in a variable are reported where it is defined.</summary>
    internal static void ReportNumbers(YamlNode root, FindingBag findings) => Report(root, Checks.Numbers, findings);

    private static void Report(YamlNode root, Checks wanted, FindingBag findings)
    {
        Visit(root, "", "", Checks.None);

        void Visit(YamlNode node, string key, string parent, Checks checks)
        {
            if (node is YamlMapping map)
                foreach (var (name, value) in map.Entries)
                    Visit(value, name.Text, key, checks | FindChecks(name.Text, key, parent, checks));
            else if (node is YamlSequence list)
                foreach (var item in list.Items)
                    Visit(item, key, parent, checks);
            else if (checks != Checks.None)
                Check((YamlScalar)node, checks & wanted, findings);
        }
    }

    /// <param name="above">Those of the mapping with this key.</param>
    private static Checks FindChecks(string key, string parent, string grandparent, Checks above) =>
        (key, parent) switch
        {
            // Below these keys, the author chooses the names.
            (_, "hosts" or "groups" or "traits" or "services" or "files" or "kv" or "apps") => Checks.None,
            ("vars", _) => Checks.Words,
            ("config_entries" or "prepared_queries" or "prometheus", _) => Checks.Numbers,
            ("ca_config", _) or ("config", "proxy" or "upstreams") => Checks.Words | Checks.Numbers,
            ("config" or "Config", _) when grandparent == "auth_methods" || above.HasFlag(Checks.Numbers) =>
                Checks.Words | Checks.Numbers,
            _ => Checks.None,
        };

    private static void Check(YamlScalar value, Checks checks, FindingBag findings)
    {
        var text = value.Text;
        if (checks.HasFlag(Checks.Words) && CoreSchema.ReadOldBoolean(value) is { } flag)
            findings.Add(
                Rule,
                value.Span,
                $"`{text}` is a text here, and not a boolean as in Ansible.",
                $"Write `{(flag ? "true" : "false")}`. If you mean the text, write `\"{text}\"`."
            );
        else if (checks.HasFlag(Checks.Numbers) && value.Plain && SpareZero().IsMatch(text))
            ReportNumber(value.Span, text, CoreSchema.Resolve(value).Text, findings);
    }

    private static void ReportNumber(SourceSpan span, string spelling, string number, FindingBag findings)
    {
        var written = span.Text.Contains("${", StringComparison.Ordinal) ? "the variable's value" : "it";
        findings.Add(
            Rule,
            span,
            $"`{spelling.Truncate()}` is a number here, so it becomes `{number}`.",
            $"Put {written} in quotes. If you mean the number, write `{number}`."
        );
    }

    /// <summary>A version such as <c>1.10</c>, or a mode such as <c>0640</c>.</summary>
    [GeneratedRegex(@"^(?:[0-9]{1,9}\.[0-9]{0,9}[1-9]0{1,9}|0[0-9]{1,17})\z")]
    private static partial Regex SpareZero();
}
