using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>What a bundle contains about a host besides its files.</summary>
/// <param name="Secrets">The keys with secret references.</param>
/// <param name="Sources">The source of each secret, by name: <c>env</c> and a variable, or <c>file</c> and a path on
/// the host.</param>
public sealed partial record BundledHost(
    string Role,
    ConsulVersion? Version,
    MapValue Secrets,
    ImmutableArray<(string Name, string Kind, string Source)> Sources
)
{
    /// <summary>Units that run beside the agent, such as that of the backup.</summary>
    public ImmutableArray<string> ExtraUnits { get; private init; } = [];

    /// <summary>Whether the agent has secret settings that the bundle doesn't show.</summary>
    public bool LacksSecrets { get; private init; }

    public const string ConfPath = "/install.conf";

    /// <summary>Whether the file describes its host: <c>install.conf</c>, or our <c>setup.sh</c>.</summary>
    public static bool Describes(SourceText file) =>
        file.Path.EndsWith(ConfPath, StringComparison.Ordinal)
        || (file.Path.EndsWith("/setup.sh", StringComparison.Ordinal) && SetupHeader().IsMatch(file.Text));

    /// <param name="description">A file that <see cref="Describes"/> the host.</param>
    /// <param name="template">The host's <c>secrets.json</c>, if it has one.</param>
    public static BundledHost Read(SourceText description, SourceText? template, FindingBag findings) =>
        description.Path.EndsWith(ConfPath, StringComparison.Ordinal)
            ? ReadConf(description, template, findings)
            : ReadSetup(description.Text);

    private static BundledHost ReadSetup(string script)
    {
        var header = SetupHeader().Match(script).Groups;
        var version = header["version"].Success ? ConsulVersion.Parse(header["version"].Value) : null;
        var units = EnabledUnits().Match(script).Groups[1].Value.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return new BundledHost(header["role"].Value.Replace(' ', '_'), version, MapValue.Empty, [])
        {
            // Under systemd, the last unit is that of the agent or the proxy.
            ExtraUnits = [.. units.SkipLast(StartCommand().IsMatch(script) ? 0 : 1)],
            LacksSecrets = script.Contains("/secrets.json", StringComparison.Ordinal),
        };
    }

    [GeneratedRegex(@"(?m)^# For \S+, a (?<role>server|client|load balancer)( with Consul (?<version>\S+))?\. Run it")]
    private static partial Regex SetupHeader();

    [GeneratedRegex("(?m)^systemctl enable .*--now (.*)$")]
    private static partial Regex EnabledUnits();

    /// <summary>Bundles of version 0.3.0 have the first form.</summary>
    [GeneratedRegex("(?m)^(if is_new; then| +) (supervisorctl|bash) ")]
    private static partial Regex StartCommand();

    private static BundledHost ReadConf(SourceText conf, SourceText? template, FindingBag findings)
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
