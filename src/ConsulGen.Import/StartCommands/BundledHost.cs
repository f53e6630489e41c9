using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>What a bundle contains about a host besides its files.</summary>
/// <param name="Secrets">The keys with secret references.</param>
/// <param name="Sources">The source of each secret, by name: <c>env</c> and a variable, or <c>file</c> and a path on
/// the host.</param>
public sealed record BundledHost(
    string Role,
    ConsulVersion? Version,
    MapValue Secrets,
    ImmutableArray<(string Name, string Kind, string Source)> Sources
)
{
    /// <summary>Units that run beside the agent, such as that of the backup.</summary>
    public ImmutableArray<string> ExtraUnits { get; private init; } = [];

    public const string ConfPath = "/install.conf";

    /// <param name="template">The host's <c>secrets.json</c>, if it has one.</param>
    public static BundledHost Read(SourceText conf, SourceText? template, FindingBag findings)
    {
        var settings = conf
            .Text.Split('\n')
            .Select(l => l.Split('=', 2))
            .Where(l => l.Length == 2)
            .ToLookup(l => l[0], l => l[1]);
        return new BundledHost(
            settings["role"].FirstOrDefault(""),
            settings["version"].Select(ConsulVersion.Parse).FirstOrDefault(),
            template is null
                ? MapValue.Empty
                : (MapValue)ReplaceSecretMarks(ConfigText.Read(template, findings) ?? MapValue.Empty),
            [.. ReadSecrets(settings)]
        )
        {
            ExtraUnits = [.. settings["extra_unit"].Select(h => h.Split(' ')[0])],
        };
    }

    /// <summary>Each secret with the kind of its source, and the path or the variable.</summary>
    private static IEnumerable<(string, string, string)> ReadSecrets(ILookup<string, string> settings)
    {
        var tokensBySecret = new Dictionary<string, string>();
        // The source of a token ends with `tokens.json#TOKEN secrets/SECRET`.
        foreach (var source in settings["source"])
            if (source.Split("tokens.json#", 2) is [_, var rest] && rest.Split(" secrets/", 2) is [var from, var to])
                tokensBySecret.TryAdd(to, from);
        foreach (var nameAndPath in settings["secret"].Select(line => line.Split(' ', 2)))
        {
            var name = nameAndPath[0];
            var token = tokensBySecret.GetValueOrDefault(name);
            // A generated token, such as dc1.web1.agent, needs no source.
            if (token is not null && token.Contains('.', StringComparison.Ordinal))
                continue;
            if (nameAndPath is [_, var path])
                yield return (name, "file", path);
            else // Bundles contain the name of a variable only for a token.
                yield return (name, "env", token ?? "CONSUL_" + name.ToUpperInvariant());
        }
    }

    private static Value ReplaceSecretMarks(Value value) =>
        value.ReplaceScalars(scalar =>
            IsSecretMark(scalar.Text) ? new SecretValue(scalar.Text[1..^1]) { Origin = scalar.Origin } : scalar
        );

    /// <summary>Whether the text is <c>@NAME@</c>, which stands for a secret in a bundle.</summary>
    public static bool IsSecretMark(string text) => text.Length > 1 && text.StartsWith('@') && text.EndsWith('@');
}
