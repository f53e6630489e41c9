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
        var tokens = settings["source"]
            .Select(s => s.Split("tokens.json#", 2).ElementAtOrDefault(1)?.Split(" secrets/", 2))
            .Where(parts => parts?.Length == 2)
            .ToLookup(parts => parts![1], parts => parts![0]);
        return new BundledHost(
            settings["role"].FirstOrDefault(""),
            settings["version"].Select(ConsulVersion.Parse).FirstOrDefault(),
            template is null ? MapValue.Empty : (MapValue)Named(ConfigText.Read(template, findings) ?? MapValue.Empty),
            [
                .. from secret in settings["secret"].Select(s => s.Split(' ', 2))
                let token = tokens[secret[0]].FirstOrDefault()
                // A generated token, such as dc1.web1.agent, needs no source.
                where token?.Contains('.', StringComparison.Ordinal) is not true
                select secret is [var name, var path]
                    ? (name, "file", path)
                    // Bundles contain the name of a variable only for a token.
                    : (secret[0], "env", token ?? "CONSUL_" + secret[0].ToUpperInvariant()),
            ]
        )
        {
            ExtraUnits = [.. settings["extra_unit"].Select(h => h.Split(' ')[0])],
        };
    }

    private static Value Named(Value value) =>
        value.ReplaceScalars(scalar =>
            IsSecretMark(scalar.Text) ? new SecretValue(scalar.Text[1..^1]) { Origin = scalar.Origin } : scalar
        );

    /// <summary>Whether the text is <c>@NAME@</c>, which stands for a secret in a bundle.</summary>
    public static bool IsSecretMark(string text) => text.Length > 1 && text.StartsWith('@') && text.EndsWith('@');
}
