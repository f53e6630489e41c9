namespace ConsulGen.Presentation;

/// <summary>A key or a value that an editor can insert.</summary>
/// <param name="Replaced">The text that <paramref name="Text"/> replaces. It is empty if nothing is typed yet.</param>
public sealed record Completion(string Label, bool IsKey, string Description, SourceSpan Replaced, string Text)
{
    /// <summary>Of an agent's key, such as <c>bool</c>. Null for others.</summary>
    public string? Type { get; init; }

    /// <summary>In the Consul version of a host that has the key.</summary>
    public bool IsDeprecated { get; init; }
}

/// <summary>Suggests keys that the hosts' Consul releases know, and values.</summary>
public static class Completions
{
    /// <summary>Accepted words that depend on the release, by key.</summary>
    private static readonly Dictionary<string, AllowedValues> Words = new()
    {
        ["log_level"] = AllowedValues.LogLevels,
        ["acl.down_policy"] = AllowedValues.DownPolicies,
        ["connect.ca_provider"] = AllowedValues.CaProviders,
        ["service.kind"] = AllowedValues.ServiceKinds,
    };

    public static IReadOnlyList<Completion> At(InventoryView? view, CursorPosition place) =>
        [
            .. place.IsKey ? Keys(view, place)
            : place.Path is [.., CursorPosition.Item] ? Values(view, place).Concat(Keys(view, place))
            : Values(view, place),
        ];

    private static IEnumerable<Completion> Keys(InventoryView? view, CursorPosition place)
    {
        if (place.Path is ["lint", "ignore" or "severity"])
            return RuleCatalog
                .All.Values.Where(r => r.IsConfigurable)
                .Select(r => Key(place, r.Name, isBlock: false, r.Title));
        if (
            InventoryView.AgentKeyAt(place.Path).Below is { } prefix
            && AgentKeys.Instance.GetChildren(prefix) is { IsEmpty: false } keys
        )
            return CompleteAgentKeys(
                keys,
                [
                    .. view?.HostsAt(place.Path)
                        .OfType<Agent>()
                        .Select(a => (a.Version.ClampedToNewest, a.IsServer))
                        .Distinct()
                        ?? [],
                ],
                place
            );
        return SchemaNode
            .At(place.Path)
            ?.Keys.Select(k => Key(place, k.Name, k.Schema.IsBlock, k.Schema.Description ?? ""))
            ?? [];
    }

    /// <param name="agents">The agents that the keys are for. If there are none yet, all keys are suggested.</param>
    private static IEnumerable<Completion> CompleteAgentKeys(
        ImmutableArray<AgentKey> keys,
        ImmutableArray<(ConsulVersion Version, bool IsServer)> agents,
        CursorPosition place
    ) =>
        from key in keys
        where
            !key.IsInternal
            && (agents.IsEmpty || agents.Any(a => key.IsKnownTo(a.Version) && key.AppliesToRole(a.IsServer)))
        let isOld = key.Deprecated is { } deprecated && agents.Any(a => a.Version >= deprecated)
        select Key(
            place,
            key.Name,
            AgentKeys.PrefixOf(key) is not null || key.Type.StartsWith("list<", StringComparison.Ordinal),
            key.Description
        ) with
        {
            Type = key.Type,
            IsDeprecated = isOld,
        };

    private static IEnumerable<Completion> Values(InventoryView? view, CursorPosition place)
    {
        var key = InventoryView.AgentKeyAt(place.Path).Key;
        var known = place.Path switch
        {
            [.., "secret"] => Names(view, "secrets"),
            [.., "traits", CursorPosition.Item] => Names(view, "traits"),
            [.., "port_set"] => Names(view, "port_sets"),
            _ when key is { IsSecret: true } => Names(view, "secrets").Select(n => $"{{ secret: {n} }}"),
            _ when key is not null && Words.GetValueOrDefault(key.Path) is { } words => words.KnownTo(
                view?.HostsAt(place.Path).OfType<Agent>().FirstOrDefault()?.Version ?? ConsulVersion.Recommended
            ),
            _ when key is { Values.IsEmpty: false } => key.Values,
            _ => SchemaNode.At(place.Path)?.Values.Select(PlainWord.QuoteIfNeeded) ?? [],
        };
        // Without a space after the colon, the value would be a part of the key.
        var before =
            place.Word.Source?.Line(place.Word.Line) is { } line
            && place.Word.Column > 1
            && line[place.Word.Column - 2] == ':'
                ? " "
                : "";
        return known
            .Where(v => v.Length > 0)
            .Distinct()
            .Select(v => new Completion(v, false, "", place.Word, before + v));
    }

    private static IEnumerable<string> Names(InventoryView? view, string mapping) =>
        view?.Entries([mapping]).Select(e => PlainWord.QuoteIfNeeded(e.Key.Text)) ?? [];

    private static Completion Key(CursorPosition place, string name, bool isBlock, string description)
    {
        // If there is a colon already, don't add another one.
        var isNamed =
            place.Word.Source?.Line(place.Word.Line) is { } line
            && line.AsSpan(place.Word.Column - 1 + place.Word.Length).TrimStart() is [':', ..];
        var end =
            isNamed ? ""
            : isBlock ? ":"
            : ": ";
        return new Completion(name, true, description, place.Word, name + end);
    }
}
