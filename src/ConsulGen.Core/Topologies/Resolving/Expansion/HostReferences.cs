using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Placeholders for other hosts: <c>${servers}</c> and <c>${servers.dc2}</c> for the servers' addresses of a
/// datacenter, and <c>${hosts.mon1.address}</c>. Hosts share the lists.
/// </summary>
/// <param name="addressOf">The address of a host, which can't depend on other hosts. Empty if there is
/// none.</param>
internal sealed class HostReferences(Inventory inventory, Func<DatacenterEntry, HostEntry, int, string> addressOf)
{
    private const string Prefix = "hosts.";
    private const string Suffix = ".address";

    private readonly Dictionary<string, ListValue> _servers = [];
    private readonly Dictionary<(string Datacenter, string Host), string> _addresses = [];
    private Dictionary<string, List<(DatacenterEntry Datacenter, HostEntry Host, int Index)>>? _hosts;

    public static bool IsHostReference(ReadOnlySpan<char> name) =>
        name is "servers"
        || name.StartsWith("servers.", StringComparison.Ordinal)
        || name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The value of a placeholder, or a message and help if it has none.</summary>
    /// <param name="datacenter">The datacenter of the host that uses it.</param>
    public (Value? Value, string Message, string Help) Find(string name, string datacenter)
    {
        if (!name.StartsWith(Prefix, StringComparison.Ordinal))
            return Servers(name is "servers" ? datacenter : name["servers.".Length..]);
        if (!name.EndsWith(Suffix, StringComparison.Ordinal) || name.Length <= Prefix.Length + Suffix.Length)
            return (
                null,
                "is not a known placeholder.",
                "For the address of another host, write its name and `.address`, such as `${hosts.web1.address}`."
            );
        return Host(name[Prefix.Length..^Suffix.Length], datacenter);
    }

    private (Value? Value, string Message, string Help) Servers(string datacenter)
    {
        if (_servers.TryGetValue(datacenter, out var known))
            return (known, "", "");
        if (inventory.Datacenters.FirstOrDefault(d => d.Name == datacenter) is not { } entry)
            return (
                null,
                datacenter.Length == 0
                    ? "needs the name of a datacenter, because this setting is outside `datacenters`."
                    : $"has no value, because there is no datacenter {datacenter.Truncate()}.",
                Suggestion.For(datacenter, inventory.Datacenters.Select(d => d.Name)) is { } close
                    ? $"Did you mean `${{servers.{close}}}`?"
                    : "Name a datacenter of this inventory: "
                        + string.Join(
                            ", ",
                            inventory.Datacenters.Take(MaxNames).Select(d => $"`${{servers.{d.Name}}}`")
                        )
                        + "."
            );
        if (entry.Hosts.Any(h => h.Role == Role.Server && h.Pool is not null))
            return (
                null,
                $"has no value, because the servers of {datacenter} are a pool.",
                "Use a DNS name that leads to the servers, such as `consul.service.consul`."
            );
        var servers = entry
            .Hosts.Where(h => h.Role == Role.Server)
            .Select((h, i) => AddressOf(entry, h, i + 1))
            .Where(a => a.Length > 0);
        _servers[datacenter] = ListValue.From(servers);
        return (_servers[datacenter], "", "");
    }

    private (Value? Value, string Message, string Help) Host(string host, string datacenter)
    {
        _hosts ??= inventory
            .Datacenters.SelectMany(Indexed)
            .GroupBy(h => h.Host.Name)
            .ToDictionary(g => g.Key, g => g.ToList());
        if (!_hosts.TryGetValue(host, out var named))
            return (
                null,
                $"has no value, because there is no host {host.Truncate()}.",
                Suggestion.For(host, _hosts.Keys) is { } close
                    ? $"Did you mean `${{hosts.{close}.address}}`?"
                    : "Use the name of a host in the inventory."
            );
        var near = named.Where(h => h.Datacenter.Name == datacenter).ToList();
        if (near.Count == 0 && named.Count > 1)
            return (
                null,
                $"is ambiguous, because {string.Join(" and ", named.Select(h => h.Datacenter.Name).Distinct())} "
                    + "have a host with this name.",
                "Rename one of the hosts, or write the address."
            );
        var (home, entry, index) = near.Count > 0 ? near[0] : named[0];
        return AddressOf(home, entry, index) is { Length: > 0 } address
            ? (ScalarValue.From(address), "", "")
            : (
                null,
                $"has no value, because {host.Truncate()} has no valid address.",
                $"Set `address` on {host.Truncate()}."
            );
    }

    private const int MaxNames = 12;

    /// <summary>The hosts with their numbers within their role, from 1.</summary>
    public static IEnumerable<(DatacenterEntry Datacenter, HostEntry Host, int Index)> Indexed(
        DatacenterEntry datacenter
    )
    {
        var index = 0;
        var role = Role.Server;
        foreach (var host in datacenter.Hosts)
        {
            index = host.Role == role ? index + 1 : 1;
            role = host.Role;
            yield return (datacenter, host, index);
        }
    }

    private string AddressOf(DatacenterEntry datacenter, HostEntry host, int index)
    {
        if (host.Address is { HasPlaceholders: false, Kind: not ScalarKind.Null, Text: var text })
            return Address.IsValid(text) ? Address.Canonical(text) : "";
        var key = (datacenter.Name, host.Name);
        return _addresses.GetOrAdd(key, _ => addressOf(datacenter, host, index));
    }
}
