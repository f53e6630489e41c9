using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The secrets of a host. Their paths can contain placeholders.</summary>
internal sealed class HostSecrets(ImmutableSortedDictionary<string, SecretDefinition> secrets, FindingBag findings)
{
    private readonly ImmutableSortedDictionary<string, SecretDefinition> _all = secrets.AddRange(
        from name in GeneratedSecrets.Names
        where !secrets.ContainsKey(name)
        select KeyValuePair.Create(name, new SecretDefinition(name, SourceSpan.None, SecretSource.Generated, ""))
    );

    private readonly ImmutableArray<SecretDefinition> _withPlaceholders =
    [.. secrets.Values.Where(s => s.Source == SecretSource.File && s.Text.Contains("${", StringComparison.Ordinal))];

    public ImmutableSortedDictionary<string, SecretDefinition> Read(
        MapValue config,
        ImmutableArray<Service> services,
        Placeholders placeholders
    )
    {
        if (_withPlaceholders.IsEmpty || (!config.HoldsSecret && !services.Any(s => s.Definition.HoldsSecret)))
            return _all;
        var needed = SecretValue.NamesIn(config).Union(services.SelectMany(s => SecretValue.NamesIn(s.Definition)));
        return _all.SetItems(
            _withPlaceholders
                .Where(s => needed.Contains(s.Name))
                .Select(s => KeyValuePair.Create(s.Name, Expanded(s, placeholders)))
        );
    }

    private SecretDefinition Expanded(SecretDefinition secret, Placeholders placeholders)
    {
        var origin = new Origin(secret.Span, new(LevelKind.Secrets));
        var written = new ScalarValue(ScalarKind.String, secret.Text) { Origin = origin };
        var expanded = placeholders.Expand(written, "secrets", secret.Name);
        var path = expanded.Text;
        if (!NamePatterns.IsAbsolutePath(path))
            findings.Add(
                "invalid-path",
                expanded.Span,
                $"`{path.Truncate()}` can't be the `file` of a secret.",
                NamePatterns.PathHelp
            );
        return secret with { Text = path };
    }
}
