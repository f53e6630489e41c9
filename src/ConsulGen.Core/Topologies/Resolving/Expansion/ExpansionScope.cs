using System.Diagnostics.CodeAnalysis;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>Where a value stands, which decides what its placeholders mean.</summary>
/// <param name="Place">Null inside a variable.</param>
internal readonly record struct ExpansionScope(ValuePlace? Place)
{
    /// <summary>
    /// Placeholders below <c>claim_assertions</c> that Consul expands itself for each client
    /// (agent/consul/auto_config_endpoint.go).
    /// </summary>
    private static readonly ImmutableArray<string> NamesInAssertions = ["node", "partition", "segment"];

    /// <summary>In <c>backup.after</c>, the backup script inserts the path of the snapshot.</summary>
    private static readonly ImmutableArray<string> NamesInBackup = [Backup.FilePlaceholder];

    /// <summary>An item's <c>${port}</c> has a value only in its instance.</summary>
    private static readonly ImmutableArray<string> NamesInLoop = ["port"];

    /// <summary>Placeholders that a variable can contain, although they have a value only where it is used.</summary>
    private static readonly ImmutableArray<string> LocalNames =
        [.. NamesInAssertions, .. NamesInBackup, "item", "port"];

    /// <summary>For all variables of a host.</summary>
    public static ExpansionScope Variables => new(null) { KeptNames = LocalNames };

    /// <summary>The nearest key above the value.</summary>
    public string Key { get; private init; } = "";

    /// <summary>Null outside of a service.</summary>
    public ServiceScope? Service { get; init; }

    /// <summary>Placeholders that stay as they are, because another program or a later pass expands them.</summary>
    public ImmutableArray<string> KeptNames { get; private init; } = [];

    /// <summary>The variables that are being expanded, from outside to inside.</summary>
    public ImmutableArray<string> OuterNames { get; private init; } = [];

    public bool IsAddress { get; init; }

    public bool OnlyVariables { get; init; }

    /// <summary>Whether the value can go if an item lacks its key, without changing what the rest means.</summary>
    public bool CanLeaveOut { get; init; } = true;

    /// <summary>A variable is checked where it is used, so it has no place of its own.</summary>
    [MemberNotNullWhen(false, nameof(Place))]
    public bool IsInVariable => Place is null;

    /// <summary>Each instance expands the items of a loop again, so their escapes stay.</summary>
    public bool IsInLoop => KeptNames == NamesInLoop;

    public bool Keeps(string name) => !KeptNames.IsEmpty && KeptNames.Contains(name.Split('.')[0]);

    public ExpansionScope InLoop() => this with { KeptNames = NamesInLoop };

    public ExpansionScope InVariable(string name) => this with { Place = null, OuterNames = OuterNames.Add(name) };

    /// <summary>Each tag or check is a setting of its own. An argument of a command is not.</summary>
    public ExpansionScope InList() =>
        this with { Place = Place?.Items, CanLeaveOut = Key is "tags" or "checks" or "upstreams" or "paths" };

    public ExpansionScope Below(string key) =>
        this with
        {
            Place = Place?[key],
            Key = key,
            // Without its name, a service would be named after the key of its loop.
            CanLeaveOut = key != "name" || Place?.Path is not ["services", _],
            KeptNames = key switch
            {
                "claim_assertions" when !IsInLoop => NamesInAssertions,
                "after" when Key == "backup" && !IsInLoop => NamesInBackup,
                _ => KeptNames,
            },
        };
}
