using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports a key whose new value its readers may not be able to use.</summary>
internal sealed class KeyValueDamaged : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var damaged =
            from pair in change.Pairs.Keys
            let damage = pair.IsSuccession ? FindDamage(pair.Old, pair.New) : null
            where damage is not null
            group pair.New! by (pair.New!.Key, damage);
        foreach (var pairs in damaged)
        {
            var (key, (consequence, help, isUnreadable)) = pairs.Key;
            var readers = pairs.SelectMany(pair => KeyReaders.FindDeclared(change, pair), (_, r) => r.New).ToList();
            report(
                isUnreadable && readers.Count > 0 ? Severity.Error : Severity.Warning,
                pairs.First().Span,
                $"The key `{key.Truncate()}` {consequence}.{LookupRisk.DescribeUsers(readers)}",
                help,
                pairs.Select(pair => pair.Datacenter),
                users: [new(UserKind.Key, key), .. readers.Select(reader => reader.User)]
            );
        }
    }

    private static Damage? FindDamage(KvPair old, KvPair next)
    {
        if (next.IsCreatedOnce)
            return null;
        if (old.IsCreatedOnce)
            return new("loses `once`, so the deployment overwrites its current value", "Keep `once: true`.");
        if (old.Value == next.Value)
            return null;
        const string AskReaders = "Check that its readers accept the value.";
        if (DescribeType(old.Value) is { } type && DescribeType(next.Value) != type)
            return new Damage($"had {type} as its value, but the new value isn't {type}", AskReaders);

        var before = DocumentSyntax.Classify(old.Value);
        var after = DocumentSyntax.Classify(next.Value);
        var looksLikeJson = next.Value.TrimStart() is ['{' or '[', ..];
        return (before, after) switch
        {
            // A reader of YAML accepts both.
            (DocumentKind.Json, DocumentKind.Yaml) when !looksLikeJson => new("changes from JSON to YAML", AskReaders),
            // Readers that move to another key can also move to another format.
            (DocumentKind.Json, not DocumentKind.Json) when looksLikeJson || old.Key == next.Key =>
                DescribeUnreadable("JSON"),
            (DocumentKind.Yaml, DocumentKind.Invalid) => DescribeUnreadable("YAML"),
            _ => null,
        };

        static Damage DescribeUnreadable(string format) =>
            new($"had a value in {format}, but its new value isn't valid {format}", "Correct the value.", true);
    }

    /// <summary>Null for other text. That includes a number with a dot, which can be a version.</summary>
    private static string? DescribeType(string text)
    {
        if (bool.TryParse(text, out _))
            return "a Boolean";
        if (long.TryParse(text, CultureInfo.InvariantCulture, out _))
            return "a whole number";
        return GoDuration.Seconds(text) is null ? null : "a duration";
    }

    /// <param name="Consequence">Continues "The key `shop/limit`".</param>
    /// <param name="IsUnreadable">Whether a program that could parse the old value certainly fails.</param>
    private sealed record Damage(string Consequence, string Help, bool IsUnreadable = false);
}
