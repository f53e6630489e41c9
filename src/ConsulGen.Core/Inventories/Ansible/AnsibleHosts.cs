using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>The hosts and groups in the output of <c>ansible-inventory --list</c>, for <c>init --from</c>.</summary>
internal sealed class AnsibleHosts
{
    private readonly HostList _list;
    private readonly Dictionary<string, List<Entry>> _selections = [];

    /// <exception cref="StarterException">The text is no such output.</exception>
    public AnsibleHosts(string export)
    {
        _list = new HostList(new SourceText("The Ansible inventory", export));
        if (_list.SyntaxError is not null)
            throw new StarterException("Can't read what ansible-inventory has printed.");
        All = Select("all");
        Groups = [.. _list.ListGroups().Where(IsUsableName).Where(group => Select(group).Count > 0)];
    }

    /// <summary>Each host once, with its variables.</summary>
    public List<Entry> All { get; }

    /// <summary>The groups that have hosts, without <c>all</c> and <c>ungrouped</c>.</summary>
    public List<string> Groups { get; }

    /// <param name="pattern">As for <c>hosts_from.group</c>.</param>
    /// <exception cref="StarterException">A group doesn't exist.</exception>
    public List<Entry> Select(string pattern)
    {
        try
        {
            var word = new YamlScalar(default, pattern, plain: false);
            var hosts = _selections.GetOrAdd(pattern, _ => [.. _list.FromAnsible(word)]);
            var absent = _list.Groups.Select(word).Absent;
            return absent.Count == 0 ? hosts : throw _list.GroupNotFound(absent[0], default);
        }
        catch (HostListException e)
        {
            throw new StarterException($"{e.Message} {DescribeGroups()}");
        }
    }

    public IEnumerable<string> ListChildren(string group) => _list.Groups.ListChildren(group);

    /// <returns>Null if the host doesn't have it.</returns>
    public Value? FindVariable(Entry host, string name) => Resolve(host, name, _list.Variable(host.Value, name));

    /// <summary>Returns the address that other hosts can use. Null if there is none.</summary>
    /// <param name="variable">Null for the address to which Ansible connects.</param>
    public string? FindAddress(Entry host, string? variable)
    {
        var (name, found) = _list.FindAddress(host, variable, isAnsible: true);
        var address = (Resolve(host, name, found) as ScalarValue)?.Text;
        if (address is null or "localhost" || !Address.IsValid(address))
            return null;
        return Address.IsLoopback(address) || Address.IsAny(address) ? null : address;
    }

    /// <inheritdoc cref="HostList.ListPrivateAddressVariables"/>
    public List<string> ListPrivateAddressVariables(string? chosen) => _list.ListPrivateAddressVariables(chosen);

    /// <summary>A sentence with the groups and their sizes.</summary>
    public string DescribeGroups()
    {
        const int MaxGroups = 12;
        if (Groups is null or [])
            return "It has no groups.";
        var sizes = Groups
            .OrderBy(group => !group.Contains("consul", StringComparison.OrdinalIgnoreCase))
            .Select(group => $"{group} ({Quantity.Format(Select(group).Count, "host")})");
        return $"Its groups are {string.Join(", ", sizes.Take(MaxGroups))}{(Groups.Count > MaxGroups ? ", …" : ".")}";
    }

    /// <summary>Whether a pattern can contain the name.</summary>
    public static bool IsUsableName(string name) => PlainWord.IsMadeOf(name, "_-.");

    /// <summary>Replaces plain references. A value that only Ansible knows stays as it is.</summary>
    private Value? Resolve(Entry host, string name, Value? found) =>
        new AnsibleReferences(_list, host).Peek(name, found).Value ?? found;
}

/// <summary>An Ansible inventory can't be turned into an inventory. The message says why, and what to do.</summary>
public sealed class StarterException(string message) : Exception(message);
