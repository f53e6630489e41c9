using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The ACL objects that the top-level <c>acl</c> and the presets of apps define. Each cluster of the inventory gets
/// them. All are in ordinal order of names.
/// </summary>
public sealed record AclDefinitions
{
    public const string GlobalManagement = "global-management";

    /// <summary>Needs <see cref="Feature.ReadOnlyPolicy"/>.</summary>
    public const string GlobalReadOnly = "builtin/global-read-only";

    /// <summary>The policies that Consul creates itself, with the access that each gives to everything.</summary>
    public static readonly ImmutableArray<(string Name, string Access)> BuiltInPolicies =
    [
        (GlobalManagement, "write"),
        (GlobalReadOnly, "read"),
    ];

    private readonly ILookup<string, AclGrant>? _roles;

    public static AclDefinitions None { get; } = new();

    public ImmutableArray<AclPolicy> Policies { get; init; } = [];

    public ImmutableArray<AclGrant> Roles
    {
        get;
        init => (field, _roles) = (value, value.ToLookup(role => role.Name));
    } = [];

    public ImmutableArray<AclGrant> ApiTokens { get; init; } = [];

    /// <summary>
    /// The rights of requests without a token, or null if ConsulGen leaves the anonymous token alone.
    /// </summary>
    public AclGrant? Anonymous { get; init; }

    public ImmutableArray<AuthMethod> AuthMethods { get; init; } = [];

    /// <summary>The names of the policies of a grant and of its roles.</summary>
    public IEnumerable<ScalarValue> PoliciesOf(AclGrant grant) =>
        grant.Policies.Concat(
            from name in grant.Roles.Select(role => role.Text).Distinct().Order(StringComparer.Ordinal)
            from role in _roles?[name] ?? []
            from policy in role.Policies
            select policy
        );

    /// <summary>Everything that names policies or roles, without duplicates from hosts that share an app.</summary>
    public IEnumerable<AclGrant> GrantsIn(Topology topology) =>
        [
            .. Roles,
            .. ApiTokens,
            .. Anonymous is null ? [] : (AclGrant[])[Anonymous],
            .. topology.Agents.SelectMany(a => a.Apps).Select(a => a.Grant).DistinctBy(g => g.Key),
        ];
}

/// <summary>The policies and roles of a role, token or app.</summary>
public sealed record AclGrant(string Name, SourceSpan Span, MapValue Source)
{
    public string Description => Source.Text("description") ?? "";

    public IEnumerable<ScalarValue> Policies => Names("policies");

    public IEnumerable<ScalarValue> Roles => Names("roles");

    /// <summary>Equal for grants that come from the same places in the inventory.</summary>
    public (SourceSpan, SourceSpan?, SourceSpan?) Key => (Span, Source["policies"]?.Span, Source["roles"]?.Span);

    private IEnumerable<ScalarValue> Names(string key) => Source[key].ListItems<ScalarValue>();
}

/// <summary>An auth method with its binding rules. Consul doesn't replicate these to other datacenters.</summary>
/// <param name="Body">In the inventory's keys. <c>waits_for</c> names the app that must run first.</param>
public sealed record AuthMethod(string Datacenter, string Name, SourceSpan Span, MapValue Body);
