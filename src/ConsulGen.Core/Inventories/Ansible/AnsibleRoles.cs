using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>The <c>hosts_from</c> of a role, with the hosts that it selects.</summary>
/// <param name="Condition">What goes into <c>where</c>, as YAML. Null to take the whole group.</param>
/// <param name="Reason">Follows "3 servers,".</param>
internal sealed record RoleSelection(string Group, string? Condition, List<Entry> Hosts, string Reason);

/// <summary>Tells Consul's servers and clients in an Ansible inventory apart, by the usual names.</summary>
internal sealed partial class AnsibleRoles
{
    /// <summary>ansible-consul runs Consul on the hosts of this group, and on no others.</summary>
    private const string InstancesGroup = "consul_instances";

    private const string AskForGroup = "Name the group of Consul's servers with --servers GROUP.";

    private readonly AnsibleHosts _hosts;

    /// <summary>The first variable that makes a host a server. Null if there is none.</summary>
    private readonly RoleVariable? _variable;

    /// <param name="serverGroup">The user's choice. Null to find the servers.</param>
    /// <exception cref="StarterException">The inventory doesn't show which hosts are servers.</exception>
    public AnsibleRoles(AnsibleHosts hosts, string? serverGroup)
    {
        _hosts = hosts;
        _variable = RoleVariable.All.FirstOrDefault(name => hosts.All.Any(host => RoleOf(host, name) == Role.Server));
        Servers = serverGroup is null ? FindServers() : SelectGroup(serverGroup, $"from {serverGroup}, as you chose");
        Clients = FindClients();
    }

    public RoleSelection Servers { get; }

    public RoleSelection Clients { get; }

    private RoleSelection FindServers()
    {
        RequireKnownRoles();
        var group = FindServerGroup();
        if (group is null && _variable is not null)
            return SelectServersByVariable(_variable);
        group ??= FindLikelyGroup();
        if (group is null)
            throw new StarterException($"Can't tell which hosts are servers. {AskForGroup} {_hosts.DescribeGroups()}");

        var servers = SelectGroup(group, $"from the group {group}");
        var members = servers.Hosts.Select(host => host.Key).ToHashSet();
        foreach (var variable in RoleVariable.All)
        {
            var contrary = _hosts.All.FindAll(host =>
                RoleOf(host, variable) == (members.Contains(host.Key) ? Role.Client : Role.Server)
            );
            if (contrary.Count > 0)
                throw new StarterException(
                    $"The group {group} and {variable.Name} disagree about {ListNames(contrary)}. Correct one of "
                        + $"them. To follow the group, add --servers {group}."
                );
        }

        return servers;
    }

    private void RequireKnownRoles()
    {
        foreach (var variable in RoleVariable.All)
        {
            var unknown = _hosts.All.FindAll(host =>
                _hosts.FindVariable(host, variable.Name) is not null && RoleOf(host, variable) is null
            );
            if (unknown.Count > 0)
                throw new StarterException(
                    $"{variable.Name} of {ListNames(unknown)} is none of the plain values "
                        + $"{Sentences.List(variable.ServerValues.Add(variable.ClientValue))}. {AskForGroup}"
                );
        }
    }

    /// <summary>Finds a group such as <c>consul_servers</c>, with that of a bootstrapping server.</summary>
    private string? FindServerGroup()
    {
        var groups = _hosts.Groups.FindAll(ServerGroup().IsMatch);
        var exact = groups.FindAll(group => ServerGroup().Match(group).Length == group.Length);
        // Groups such as consul_servers_east and consul_servers_west can be two clusters.
        return exact.Count > 0 || groups.Count == 1 ? string.Join(':', exact.Count > 0 ? exact : groups) : null;
    }

    /// <summary>Finds a group whose name and size only suggest that it has the servers.</summary>
    private string? FindLikelyGroup()
    {
        if (_hosts.Groups.Exists(ServerGroup().IsMatch))
            return null;
        var hasClients = _hosts.Groups.Exists(group => group is "client" or "clients" or "agents");
        string[] names = hasClients ? ["consul", "servers", "server"] : ["consul"];
        return Array.Find(names, name => _hosts.Groups.Contains(name) && HasSizeOfQuorum(name));

        // Five hosts can also be three servers and two clients, unless there are other hosts.
        bool HasSizeOfQuorum(string group)
        {
            var count = _hosts.Select(group).Count;
            return !_hosts.ListChildren(group).Any() && (count is 1 or 3 || (count == 5 && _hosts.All.Count > 5));
        }
    }

    private RoleSelection SelectGroup(string group, string reason) => new(group, null, _hosts.Select(group), reason);

    private RoleSelection SelectServersByVariable(RoleVariable variable) =>
        new(
            "all",
            variable.FormatCondition(Role.Server),
            _hosts.All.FindAll(host => RoleOf(host, variable) == Role.Server),
            $"whose {variable.Name} is {string.Join(" or ", variable.ServerValues)}"
        );

    /// <summary>Takes the groups that are named after Consul's clients. Without any, it takes all hosts.</summary>
    private RoleSelection FindClients()
    {
        var servers = Servers.Hosts.Select(host => host.Key).ToHashSet();
        var groups = _hosts.Groups.FindAll(group =>
            group == InstancesGroup || (MemberGroup().IsMatch(group) && _hosts.Select(group).Exists(IsNoServer))
        );
        var members = groups.SelectMany(_hosts.Select).Select(host => host.Key).ToHashSet();
        var others = _hosts.All.FindAll(host => IsNoServer(host) && !members.Contains(host.Key));
        // A boolean says only that the host is no server, but `client` says that it has an agent.
        var named = others.FindAll(host => RoleOf(host, RoleVariable.All[0]) == Role.Client);
        var takesAll = groups.Count == 0 || (named.Count > 0 && named.Count == others.Count);
        var pattern = takesAll
            ? "all"
            : string.Join(':', groups.Concat(named.Select(host => host.Key).Where(AnsibleHosts.IsUsableName)));
        var reason = takesAll ? "from all other hosts" : $"from the other hosts in {Sentences.List(groups)}";
        var hosts = _hosts.Select(pattern).FindAll(IsNoServer);
        if (Servers.Condition is not null)
            return new RoleSelection(pattern, _variable!.FormatCondition(Role.Client), hosts, reason);
        return new RoleSelection(pattern + ExcludeServers(), null, hosts, reason);

        bool IsNoServer(Entry host) => !servers.Contains(host.Key);
    }

    /// <summary>The end of a pattern that leaves out the servers.</summary>
    private string ExcludeServers()
    {
        // A pattern can't negate an intersection or an exclusion, so it names those hosts.
        var isUnion = !Servers.Group.AsSpan().ContainsAny('&', '!');
        var terms = isUnion
            ? Servers.Group.Split([':', ','], StringSplitOptions.TrimEntries)
            : Servers.Hosts.Select(host => host.Key);
        return string.Concat(terms.Select(term => ":!" + term));
    }

    private Role? RoleOf(Entry host, RoleVariable variable) => variable.Parse(_hosts.FindVariable(host, variable.Name));

    private static string ListNames(List<Entry> hosts) => HostNames.Short(hosts.Select(host => host.Key));

    [GeneratedRegex("consul[-_]?(servers?|masters?|leaders?|bootstrap)([-_](nodes|hosts))?", RegexOptions.IgnoreCase)]
    private static partial Regex ServerGroup();

    [GeneratedRegex("^consul([-_]?(nodes|hosts|cluster|members))?$|consul[-_]?(client|agent)", RegexOptions.IgnoreCase)]
    private static partial Regex MemberGroup();
}
