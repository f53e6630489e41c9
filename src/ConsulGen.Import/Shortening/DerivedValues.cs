using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>
/// Removes values that the inventory derives anyway, and adds null for derived values that the files don't have. It
/// asks <see cref="TopologyResolver"/> what is derived.
/// </summary>
internal static class DerivedValues
{
    private const string LogRetention = "log_rotate_max_files";

    public static readonly ImmutableSortedSet<string> Keys =
    [
        "advertise_addr_wan",
        "bind_addr",
        "bootstrap_expect",
        "connect",
        "data_dir",
        "datacenter",
        "node_id",
        "node_name",
        "primary_datacenter",
        "primary_gateways",
        "retry_join",
        "retry_join_wan",
        "server",
    ];

    /// <summary>Blocks that are only partly derived, so the files' values stay.</summary>
    private static readonly ImmutableArray<string> Merged = ["connect"];

    private static readonly string[] Replaced = [.. Keys.Except(Merged)];

    /// <returns>The <c>agent</c> block of each host.</returns>
    public static ImmutableArray<MapValue> Without(ImmutableArray<ImportedHost> hosts, Federation federation)
    {
        var agents = Resolve(hosts, federation).Agents.ToDictionary(a => (a.Datacenter, a.Name));
        // In a federation, `primary_datacenter` stays even if it equals the derived value, so that a datacenter that is
        // added later can't become the primary.
        var isFederated = hosts.Select(h => h.Datacenter).Distinct(StringComparer.Ordinal).Skip(1).Any();
        return [.. ParallelWork.Select(hosts, h => RemoveDerived(h, agents[(h.Datacenter, h.Name)], isFederated))];
    }

    private static MapValue RemoveDerived(ImportedHost host, Agent derived, bool isFederated)
    {
        var entries = ImmutableArray.CreateBuilder<Entry>();
        // Defaults stay if the files come from a bundle, because somebody has written them into its inventory.
        var own = host.Found.Host is null ? DefaultValues.Remove(derived with { Config = host.Agent }) : host.Agent;
        // The user will replace an unknown address, and the agent would then bind only to that one.
        var keepsBind = !Address.IsIP(host.Address) && host.Found.Host is null;
        if (keepsBind && host.Agent["bind_addr"] is null)
            entries.Add(new Entry("bind_addr", SourceSpan.None, new ScalarValue(ScalarKind.Null, "null")));
        foreach (var entry in own.Entries)
        {
            var isDerivable = Replaced.Contains(entry.Key) && !(keepsBind && entry.Key == "bind_addr");
            var namesPrimary = isFederated && entry.Key == "primary_datacenter";
            if (!isDerivable || namesPrimary)
                entries.Add(entry);
            else if (!SettingComparison.IsSame(entry.Key, entry.Value, derived.Config[entry.Key], derived))
                entries.Add(entry);
        }

        // A collected agent without a join list was joined by hand. It gets the derived `retry_join`, because a client
        // leaves when it stops, and would then stay alone.
        var needsJoin = !host.Found.Facts.IsEmpty && host.Agent["start_join"] is null;
        foreach (var key in needsJoin ? Keys.Remove("retry_join") : Keys)
            if (host.Agent[key] is null && !SettingComparison.IsSame(key, null, derived.Config[key], derived))
                entries.Add(new Entry(key, SourceSpan.None, new ScalarValue(ScalarKind.Null, "null")));
        // The agent keeps all logs today, and a takeover must delete none.
        if (derived.Config[LogRetention] is not null && own[LogRetention] is null)
            entries.Add(new Entry(LogRetention, SourceSpan.None, new ScalarValue(ScalarKind.Null, "null")));
        return MapValue.Sorted(entries.DistinctBy(entry => entry.Key));
    }

    private static Topology Resolve(ImmutableArray<ImportedHost> hosts, Federation federation)
    {
        var root = new Level(LevelName.Root, null, MapValue.Empty);
        var datacenters = hosts.GroupBy(host => host.Datacenter).OrderBy(group => group.Key, StringComparer.Ordinal);
        var inventory = new Inventory("inventory")
        {
            Root = root,
            Federation = new FederationChoice(federation, SourceSpan.None),
            Datacenters = [.. datacenters.Select(CreateDatacenter)],
        };
        // Findings are reported for the inventory that is written.
        return TopologyResolver.Resolve(inventory, new FindingBag());

        DatacenterEntry CreateDatacenter(IGrouping<string, ImportedHost> members)
        {
            var entries = members.Select(host => Entry(host, root));
            var sorted = entries.OrderBy(host => host.Role.Order).ThenBy(host => host.Name, NaturalOrder.Instance);
            return new DatacenterEntry(members.Key, SourceSpan.None, [.. sorted]);
        }
    }

    /// <summary>The defaults of releases before the oldest one that is known are those of the oldest.</summary>
    private static MapValue WithKnownRelease(MapValue consul) =>
        consul.Text("version") is { } version && ConsulVersion.Parse(version) < ConsulVersion.Oldest
            ? Merge.Maps(consul, MapValue.Derived(("version", ScalarValue.From(ConsulVersion.Oldest.ToString()))))
            : consul;

    private static HostEntry Entry(ImportedHost host, Level root) =>
        new(
            host.Name,
            host.Span,
            host.IsServer ? Role.Server : Role.Client,
            new Level(
                new(LevelKind.Host, host.Name),
                root,
                MapValue.Derived(
                    ("agent", EscapedPlaceholders.Escape(host.Agent.Without(Replaced))),
                    ("consul", WithKnownRelease(host.Consul)),
                    ("services", EscapedPlaceholders.Escape(host.Services))
                )
            )
        )
        {
            Address = ScalarValue.From(host.Address),
            WanAddress = host.WanAddress is { } wan ? ScalarValue.From(wan) : null,
            NodeId = host.NodeId is { } id ? (ScalarValue)EscapedPlaceholders.Escape(id) : null,
        };
}
