using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>The first inventory of a team that has an Ansible inventory. It takes all hosts from there.</summary>
public sealed class AnsibleStarter
{
    private const string AddressVariable = "consul_bind_address";
    private const string DefaultDatacenter = "dc1";
    private const string VersionVariable = "consul_version";

    /// <summary>The variable of ansible-consul, and the usual one of other roles.</summary>
    private static readonly string[] DatacenterVariables = ["consul_datacenter", "consul_dc"];

    private readonly AnsibleHosts _hosts;
    private readonly AnsibleRoles _roles;
    private readonly List<string> _notes = [];

    /// <summary>The reason for each selected host that gets no agent. It completes "because".</summary>
    private readonly OrderedDictionary<string, string> _leftOut = [];

    /// <summary>The hosts that get an agent, servers first.</summary>
    private readonly List<Entry> _agents;

    /// <summary>Null for the address to which Ansible connects.</summary>
    private readonly string? _addressVariable;

    /// <summary>The variables with private addresses that can replace public ones, the most common first.</summary>
    private readonly List<string> _privateAddressVariables;
    private readonly string _datacenterVariable;
    private readonly bool _hasShortNames;
    private readonly ILookup<string, Entry> _datacenters;

    /// <param name="export">The output of <c>ansible-inventory --list</c>.</param>
    /// <param name="serverGroup">The group or pattern of the servers. Null to find them.</param>
    /// <exception cref="StarterException">The servers are unknown, or one has no address.</exception>
    public AnsibleStarter(string export, string? serverGroup)
    {
        _hosts = new AnsibleHosts(export);
        if (_hosts.All.Count == 0)
            throw new StarterException("The Ansible inventory has no hosts.");
        _roles = new AnsibleRoles(_hosts, serverGroup);
        List<Entry> selected = [.. _roles.Servers.Hosts, .. _roles.Clients.Hosts];
        _addressVariable = ChooseAddressVariable(selected);
        FindUnusableHosts(selected);
        RequireUsableServers();
        _agents = selected.FindAll(host => !_leftOut.ContainsKey(host.Key));
        var shortNames = selected.Select(host => HostsFrom.ShortenName(host.Key)).ToList();
        _hasShortNames = shortNames.Distinct().Count() == shortNames.Count
            && _agents.Exists(host => HostsFrom.ShortenName(host.Key) != host.Key)
            && _agents.TrueForAll(host => NamePatterns.IsNode(HostsFrom.ShortenName(host.Key)));
        NoteRunningCluster();
        NoteHosts(selected);
        _privateAddressVariables = FindPrivateAddressVariables();
        NotePublicAddresses();
        Version = FindVersion();
        _datacenterVariable = DatacenterVariables.FirstOrDefault(IsSet, DatacenterVariables[0]);
        _datacenters = GroupByDatacenter();
        NoteOpenQuestions();

        bool IsSet(string variable) => _agents.Exists(host => _hosts.FindVariable(host, variable) is not null);
    }

    /// <summary>Sentences that say which hosts it has taken, and why.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>The version that Ansible installs on all agents. Null if it names none, or several.</summary>
    public ConsulVersion? Version { get; }

    /// <summary>Writes the keys that take the hosts from Ansible, as YAML with comments.</summary>
    /// <param name="ansible">With paths from the new inventory.</param>
    /// <param name="exportFile">The path of the export, from the new inventory.</param>
    public string WriteHosts(AnsibleInput ansible, string exportFile)
    {
        var yaml = new StringBuilder();
        yaml.Line($"# After you change the hosts in Ansible, `consulgen prepare` exports them to {exportFile} again.");
        var sources = string.Join(", ", ansible.Sources.Select(YamlWriter.Word));
        var deploy = $"ansible_inventory: {(ansible.Sources.Length == 1 ? sources : $"[{sources}]")}";
        if (ansible.PlaybookDirectory is { } playbooks)
            deploy += $", {AnsibleInput.PlaybookKey}: {YamlWriter.Word(playbooks)}";
        yaml.Line($"deploy: {{ {deploy} }}");
        yaml.Line("hosts_from:");
        yaml.Line($"  file: {YamlWriter.Word(exportFile)}");
        if (_addressVariable is not null)
            yaml.Line($"  address: {_addressVariable}");
        if (_privateAddressVariables is [var variable, ..])
            yaml.Line($"  # address: {variable}               # private addresses instead of the public ones");
        if (_hasShortNames)
            yaml.Line("  short_names: true                   # web1.example.org becomes the node web1");

        if (_datacenters.Any(HasEvenServers))
        {
            yaml.Line().Line("# Use 3 or 5 servers in each datacenter, and then delete these lines.");
            yaml.Line("lint: { severity: { even-server-count: warning } }");
        }

        yaml.Line().Line("datacenters:");
        foreach (var hosts in _datacenters.OrderBy(hosts => hosts.Key, StringComparer.Ordinal))
        {
            yaml.Line($"  {YamlWriter.Word(hosts.Key.ToLowerInvariant())}:");
            if (_datacenters.Count > 1)
            {
                var values = hosts.Key == DefaultDatacenter ? $"[{hosts.Key}, null]" : YamlWriter.Word(hosts.Key);
                yaml.Line($"    hosts_from: {{ where: {{ {_datacenterVariable}: {values} }} }}");
            }

            WriteRole(yaml, Role.Server, _roles.Servers, hosts);
            WriteRole(yaml, Role.Client, _roles.Clients, hosts);
        }

        WriteTraits(yaml);
        return yaml.ToString();
    }

    private void WriteRole(StringBuilder yaml, Role role, RoleSelection selection, IGrouping<string, Entry> datacenter)
    {
        if (!datacenter.Any(host => IsServer(host) == (role == Role.Server)))
            return;
        var where = selection.Condition is null ? "" : $", where: {{ {selection.Condition} }}";
        yaml.Line($"    {role.Key}:");
        yaml.Line($"      hosts_from: {{ group: {YamlWriter.Word(selection.Group)}{where} }}");
        var leftOut = selection.Hosts.FindAll(host =>
            _leftOut.ContainsKey(host.Key) && (_datacenters.Count == 1 || ReadDatacenter(host) == datacenter.Key)
        );
        if (leftOut.Count > 0)
            yaml.Line("      hosts:                          # these get no agent");
        foreach (var host in leftOut)
        {
            var name = _hasShortNames ? HostsFrom.ShortenName(host.Key) : host.Key;
            yaml.Line($"        {YamlWriter.Word(name)}: null  # {_leftOut[host.Key]}");
        }
    }

    /// <summary>Groups become traits, because a host can be in several groups of Ansible, but in one of ours.</summary>
    private void WriteTraits(StringBuilder yaml)
    {
        var agents = _agents.Select(host => host.Key).ToHashSet();
        var groups = _hosts
            .Groups.Except([_roles.Servers.Group])
            .Where(group => _hosts.Select(group).Exists(host => agents.Contains(host.Key)))
            .Order(StringComparer.Ordinal)
            .ToList();
        if (groups.Count == 0)
            return;
        var parents = (
            from parent in groups
            from child in _hosts.ListChildren(parent)
            select (child, parent)
        ).ToLookup(pair => pair.child, pair => YamlWriter.Word(pair.parent));
        yaml.Line().Line("# Your groups of Ansible. A host gets the settings of each group that it is in.");
        yaml.Line("traits:");
        foreach (var group in groups)
        {
            yaml.Line($"  {YamlWriter.Word(group)}:");
            yaml.Line($"    hosts_from: {{ group: {YamlWriter.Word(group)} }}");
            if (parents.Contains(group))
                yaml.Line($"    traits: [{string.Join(", ", parents[group])}]");
            if (group == groups[^1])
                yaml.Line("    # services: { web: { port: 80 } }");
        }
    }

    /// <summary>Prefers the variable of ansible-consul, unless more hosts have an address for SSH.</summary>
    private string? ChooseAddressVariable(List<Entry> hosts)
    {
        var reachable = hosts.FindAll(host => _hosts.FindAddress(host, variable: null) is not null);
        var needed = reachable.Concat(_roles.Servers.Hosts);
        return needed.All(host => _hosts.FindAddress(host, AddressVariable) is not null) ? AddressVariable : null;
    }

    private void FindUnusableHosts(List<Entry> hosts)
    {
        var ownerByAddress = new Dictionary<string, string>();
        foreach (var host in hosts)
        {
            var connection = (_hosts.FindVariable(host, "ansible_connection") as ScalarValue)?.Text.Split('.')[^1];
            if (IsLocalhost(host))
                _leftOut[host.Key] = "it is your own machine";
            else if (connection is "winrm" or "psrp" or "network_cli" or "netconf" or "httpapi")
                _leftOut[host.Key] = "it doesn't run Linux";
            else if (_hosts.FindAddress(host, _addressVariable) is not { } address)
                _leftOut[host.Key] = "it has no address";
            else if (!NamePatterns.IsNode(host.Key))
                _leftOut[host.Key] = "its name can't be that of a node";
            else if (!ownerByAddress.TryAdd(address, host.Key))
                _leftOut[host.Key] = $"it has the address of {ownerByAddress[address]}";
        }
    }

    private bool IsServer(Entry host) => _roles.Servers.Hosts.Exists(server => server.Key == host.Key);

    private static bool IsLocalhost(Entry host) => host.Key == "localhost" || Address.IsLoopback(host.Key);

    private void RequireUsableServers()
    {
        var servers = _roles.Servers.Hosts.FindAll(host => !IsLocalhost(host));
        if (servers.Count == 0)
            throw new StarterException($"{_roles.Servers.Group} has no hosts that can be servers.");
        var problems = servers.Where(host => _leftOut.ContainsKey(host.Key)).ToLookup(host => _leftOut[host.Key]);
        if (problems.Count == 0)
            return;
        var sentences = problems.Select(hosts => $"Can't use {ListNames(hosts)} as a server, because {hosts.Key}.");
        throw new StarterException(
            $"{string.Join(' ', sentences)} Each server needs its own IP address or DNS name in ansible_host, as "
                + "plain text."
        );
    }

    private void NoteHosts(List<Entry> selected)
    {
        var addresses = _addressVariable is null ? "" : $" Their addresses are from {_addressVariable}.";
        _notes.Add($"The Ansible inventory has {Quantity.Format(_hosts.All.Count, "host")}.{addresses}");
        foreach (var (noun, role) in new[] { ("server", _roles.Servers), ("client", _roles.Clients) })
            if (role.Hosts.FindAll(host => !_leftOut.ContainsKey(host.Key)) is [_, ..] hosts)
                _notes.Add($"  {Quantity.Format(hosts.Count, noun)}, {role.Reason}: {ListNames(hosts)}");
        foreach (var hosts in _leftOut.ToLookup(host => host.Value, host => host.Key))
            _notes.Add($"  Left out, because {hosts.Key}: {HostNames.Short(hosts, maxNames: 20)}");
        if (_hosts.All.ExceptBy(selected.Select(host => host.Key), host => host.Key).ToList() is [_, ..] others)
            _notes.Add($"  Left out, because it is in no group of Consul's hosts: {ListNames(others)}");
    }

    private bool HasPublicAddress(Entry host) => Address.IsPublic(_hosts.FindAddress(host, _addressVariable)!);

    private bool HasPrivateAddress(Entry host, string variable) =>
        Address.IsPrivate(_hosts.FindAddress(host, variable) ?? "");

    private List<string> FindPrivateAddressVariables() =>
        [
            .. from variable in _hosts.ListPrivateAddressVariables(_addressVariable)
            where _agents.Exists(host => HasPublicAddress(host) && HasPrivateAddress(host, variable))
            orderby _agents.Count(host => HasPrivateAddress(host, variable)) descending
            select variable,
        ];

    private void NotePublicAddresses()
    {
        var exposed = _agents.FindAll(HasPublicAddress);
        if (exposed.Count == 0)
            return;
        _notes.Add($"Consul would listen on the public address of {ListNames(exposed)}.");
        if (_privateAddressVariables.Count == 0)
            _notes.Add("  Add `firewall: nftables`, or set `hosts_from.address` to a variable with private ones.");
        foreach (var variable in _privateAddressVariables)
        {
            var others = _agents.FindAll(host => !HasPrivateAddress(host, variable));
            var gap = others.Count == 0 ? "" : $" First set it in Ansible for {ListNames(others)}.";
            _notes.Add($"  To use the private addresses in {variable}, set `hosts_from.address` to that name.{gap}");
        }
    }

    private IEnumerable<string> ListConsulVariables() =>
        _agents
            .SelectMany(host => (host.Value as MapValue)?.Entries ?? [], (_, variable) => variable.Key)
            .Where(name => name.StartsWith("consul_", StringComparison.Ordinal) && AnsibleHosts.IsUsableName(name));

    private void NoteRunningCluster()
    {
        if (ListConsulVariables().Any())
            _notes.Add(
                "These hosts have `consul_*` variables, as for ansible-consul. If Consul already runs there, start "
                    + "with `consulgen import` instead, which keeps its settings, keys and tokens."
            );
    }

    private void NoteOpenQuestions()
    {
        foreach (var hosts in _datacenters.Where(HasEvenServers))
            _notes.Add(
                $"{hosts.Key} has {hosts.Count(IsServer)} servers. If they are several datacenters, set "
                    + $"{_datacenterVariable} in Ansible, and start again. Otherwise, use 3 or 5."
            );
        string[] read = [VersionVariable, _datacenterVariable, _addressVariable ?? ""];
        var unread = ListConsulVariables()
            .Except(read.Concat(RoleVariable.All.Select(variable => variable.Name)))
            .ToList();
        if (unread.Count > 0)
            _notes.Add($"ConsulGen doesn't read {HostNames.Short(unread)}. Repeat those settings in the inventory.");
    }

    private bool HasEvenServers(IEnumerable<Entry> hosts) => hosts.Any(IsServer) && hosts.Count(IsServer) % 2 == 0;

    private ConsulVersion? FindVersion()
    {
        var values = _agents.Select(host => _hosts.FindVariable(host, VersionVariable)).OfType<ScalarValue>().ToList();
        if (values.Find(value => value.Kind is ScalarKind.Float or ScalarKind.Integer) is { } number)
            throw new StarterException(
                $"Ansible reads {VersionVariable} as the number {number}. Give it three parts, such as "
                    + $"{ConsulVersion.Recommended}."
            );
        var texts = values.Select(value => value.Text).Distinct().ToList();
        if (texts is [var text] && ConsulVersion.Parse(text) is { } version && version >= ConsulVersion.Oldest)
            return version;
        if (texts.Count > 0)
            _notes.Add(
                $"{VersionVariable} differs between hosts, or isn't a version since {ConsulVersion.Oldest}. "
                    + "Check consul.version."
            );
        return null;
    }

    private ILookup<string, Entry> GroupByDatacenter()
    {
        var names = _agents.Select(ReadDatacenter).Distinct().ToList();
        if (!names.TrueForAll(name => NamePatterns.IsDatacenter(name.ToLowerInvariant())))
        {
            _notes.Add($"{_datacenterVariable} isn't a plain name, so all hosts are in {DefaultDatacenter}.");
            return _agents.ToLookup(_ => DefaultDatacenter);
        }

        if (names.Distinct(StringComparer.OrdinalIgnoreCase).Count() < names.Count)
            throw new StarterException($"Write {_datacenterVariable} in lower case: {Sentences.List(names)}.");
        // If only the servers name their datacenter, the other hosts belong to it too.
        var named = _agents.FindAll(host => _hosts.FindVariable(host, _datacenterVariable) is not null);
        var namesAllServers = _agents.Where(IsServer).All(named.Contains);
        if (namesAllServers && named.Select(ReadDatacenter).Distinct().ToList() is [var only])
            return _agents.ToLookup(_ => only);
        if (names.Count > 1)
            _notes.Add($"{_datacenterVariable} puts them into the datacenters {Sentences.List(names)}.");
        return _agents.ToLookup(ReadDatacenter);
    }

    private string ReadDatacenter(Entry host) =>
        _hosts.FindVariable(host, _datacenterVariable) switch
        {
            null => DefaultDatacenter,
            ScalarValue name => name.Text,
            _ => "",
        };

    private static string ListNames(IEnumerable<Entry> hosts) => HostNames.Short(hosts.Select(host => host.Key));
}
