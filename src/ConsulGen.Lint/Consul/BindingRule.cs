using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>A binding rule of a JWT auth method. It sees only the claims that the method maps.</summary>
/// <remarks>agent/consul/authmethod/ssoauth/sso.go of 1.22.7.</remarks>
internal sealed record BindingRule(AuthMethod Method, MapValue Body)
{
    /// <summary>Null if the rule has none, and so matches each login.</summary>
    public ScalarValue? Selector => Body["selector"] is ScalarValue { Text.Length: > 0 } text ? text : null;

    /// <summary>Each rule once, although each datacenter has a copy of its method.</summary>
    public static IEnumerable<BindingRule> In(Topology topology) =>
        from method in topology.AclDefinitions.AuthMethods.DistinctBy(method => method.Name)
        from body in method.Body.Map("binding_rules").Entries.Select(entry => entry.Value).OfType<MapValue>()
        select new BindingRule(method, body);

    /// <summary>The key in <c>config</c> that fills <c>value</c> or <c>list</c>. Null for others.</summary>
    public static string? FindMappingKey(string field) =>
        field switch
        {
            "value" => "ClaimMappings",
            "list" => "ListClaimMappings",
            _ => null,
        };

    /// <summary>The names below <c>value</c> or <c>list</c>. Keys of <c>config</c> can have any case.</summary>
    public IEnumerable<string> ListClaims(string field) =>
        from key in Method.Body.Map("config").Entries
        where key.Key.Equals(FindMappingKey(field), StringComparison.OrdinalIgnoreCase)
        from mapping in (key.Value as MapValue ?? MapValue.Empty).Entries
        select $"{mapping.Value}";

    /// <summary>The help for a name that <see cref="ListClaims"/> lacks.</summary>
    public string SuggestClaim(string field, string name) =>
        Suggestion.Ask(name, ListClaims(field))
        ?? $"Map a claim to `{name.Truncate()}` in `config.{FindMappingKey(field)}` of the auth method.";

    /// <summary>The position of one of its values, or of the method if a preset has written the value.</summary>
    public SourceSpan SpanOf(Value value) => value.Span.Exists ? value.Span : Method.Span;
}
