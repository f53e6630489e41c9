namespace ConsulGen.Core;

/// <summary>
/// <c>deploy/</c> and <c>ansible.cfg</c>: an Ansible playbook for the first start, changes and upgrades. The text
/// is the same for all bundles, but a play exists only if the inventory needs it.
/// </summary>
public sealed class DeployEmitter : ITopologyEmitter
{
    private const string DirectoryPath = "deploy/";

    /// <summary>Its tag is <c>acl</c>.</summary>
    public static string AclPlay => Text("plays/acl.yml");

    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        topology = topology.Managed;
        if (!topology.Hosts.Any())
            yield break;
        yield return new BundleFile("ansible.cfg", Text("ansible.cfg"));
        yield return new BundleFile(
            DirectoryPath + "group_vars/consul.yml",
            Text("group_vars/consul.yml").Replace("BUNDLE", topology.Name, StringComparison.Ordinal)
        );
        yield return new BundleFile(DirectoryPath + "inventory.yml", new Content(DeployInventory.Write(topology)));
        var plays = PlaysFor(topology).ToList();
        yield return new BundleFile(
            DirectoryPath + "site.yml",
            string.Join('\n', plays.Select(p => Text($"plays/{p.Name}.yml")))
        );
        foreach (var task in plays.SelectMany(p => p.Tasks).Distinct(StringComparer.Ordinal))
            yield return new BundleFile($"{DirectoryPath}tasks/{task}.yml", Text($"tasks/{task}.yml"));
    }

    /// <summary>In the order in which they run, with the files of tasks that they import.</summary>
    private static IEnumerable<(string Name, string[] Tasks)> PlaysFor(Topology topology)
    {
        yield return ("compare", ["install", "compare", "leaders"]);
        yield return ("program", []);
        if (topology.Agents.Any(a => a.IsServer))
            yield return ("servers", ["change", "healthy"]);
        if (topology.RequiredSecrets.Acl.Any(a => !a.Tokens.IsEmpty))
            yield return ("acl", ["acl"]);
        if (!topology.ConfigEntries.IsEmpty)
            yield return ("config-entries", ["leaders"]);
        if (topology.Agents.Any(a => !a.IsServer))
            yield return ("clients", ["change"]);
        if (topology.ExternalServices.Any())
            yield return ("external-services", []);
        if (topology.LoadBalancers.Any())
            yield return ("load-balancers", ["change"]);
    }

    private static string Text(string name) => Resources.Text("deploy/" + name);
}

/// <summary><c>deploy/inventory.yml</c>: one line for each host, with what the playbook must know about it.</summary>
public static class DeployInventory
{
    private const string Group = "consul";

    /// <summary>Words that YAML 1.1 doesn't read as text.</summary>
    private static readonly ImmutableHashSet<string> Words = ImmutableHashSet.Create(
        StringComparer.OrdinalIgnoreCase,
        ["null", "true", "false", "yes", "no", "on", "off", "y", "n"]
    );

    /// <summary>
    /// The names that Ansible has for the hosts: <c>web1</c>, or <c>web1.dc1</c> if that name is not unique or means
    /// something else.
    /// </summary>
    public static IReadOnlyDictionary<Host, string> NamesOf(Topology topology)
    {
        var names = topology.Hosts.ToLookup(h => h.Name, StringComparer.OrdinalIgnoreCase);
        return topology.Hosts.ToDictionary(
            h => h,
            h => IsTaken(h.Name) || names[h.Name].Skip(1).Any() ? $"{h.Name}.{h.Datacenter}" : h.Name,
            (IEqualityComparer<Host>)ReferenceEqualityComparer.Instance
        );

        static bool IsTaken(string name) =>
            name is "all" or "ungrouped" or "localhost" || name.StartsWith(Group, StringComparison.Ordinal);
    }

    /// <summary>The datacenter whose ACL tokens a host's commands need; null if they need none.</summary>
    public static string? AclDatacenterOf(Host host) =>
        host is Agent { Acl.IsOn: true } agent ? agent.Acl.Primary : null;

    public static StringBuilder Write(Topology topology)
    {
        var names = NamesOf(topology);
        var primaries = topology.RequiredSecrets
            .Acl.Select(o => o.Primary)
            .ToHashSet(StringComparer.Ordinal);
        var datacenters = PrimaryDatacenter.First(topology).ToList();
        var text = new StringBuilder();
        Comments.WriteHeader(text, GeneratedComment.Text);
        text.Line($"{Group}:").Line("  children:");
        WriteGroup(
            "servers",
            datacenters.SelectMany((d, number) => d.Servers.Select(s => ((Host)s, AgentValues(s, number + 1))))
        );
        WriteGroup(
            "clients",
            datacenters.SelectMany(d =>
                RestartBatches
                    .Create(d.Whole.Clients, d.Clients, c => c)
                    .SelectMany((batch, number) => batch.Select(c => ((Host)c, AgentValues(c, number + 1))))
            )
        );
        WriteGroup(
            "load_balancers",
            datacenters.SelectMany(d => d.LoadBalancers).Select(b => ((Host)b, HostValues(b)))
        );
        var registering = topology.ExternalServices.Select(s => s.Agent.BundlePath).ToHashSet(StringComparer.Ordinal);
        WriteGroup(
            "external_services",
            topology
                .Agents.Where(a => registering.Contains(a.BundlePath))
                .Select(a => ((Host)a, Enumerable.Empty<(string, string)>()))
        );
        return text;

        void WriteGroup(string name, IEnumerable<(Host Host, IEnumerable<(string Key, string Value)> Values)> hosts)
        {
            var isEmpty = true;
            foreach (var (host, values) in hosts)
            {
                if (isEmpty)
                    text.Line($"    {Group}_{name}:").Line("      hosts:");
                isEmpty = false;
                var list = string.Join(", ", values.Select(v => $"{v.Key}: {Scalar(v.Value)}"));
                text.Line($"        {Scalar(names[host])}: {(list.Length == 0 ? "{}" : $"{{ {list} }}")}");
            }
        }

        // Agents with a lower batch change first.
        IEnumerable<(string Key, string Value)> AgentValues(Agent agent, int batch)
        {
            foreach (var value in HostValues(agent))
                yield return value;
            yield return ("batch", batch.ToString(CultureInfo.InvariantCulture));
            if (agent.IsServer && Peer.AddressOf(agent) is { } raft)
                yield return ("raft", raft);
            if (agent.NodeName != names[agent])
                yield return ("node", agent.NodeName);
            if (agent.Acl.IsOn && primaries.Contains(agent.Acl.Primary))
                yield return ("acl", agent.Acl.Primary);
        }

        static IEnumerable<(string Key, string Value)> HostValues(Host host) =>
            [("ansible_host", host.Address), ("files", $"{host.Datacenter}/{host.Name}")];
    }

    /// <summary>Has no quotes if every YAML parser reads the same text without them.</summary>
    private static string Scalar(string value)
    {
        var isAddress = value.Count(c => c == '.') == 3;
        if (
            value.Length > 0
            && (char.IsAsciiLetter(value[0]) || isAddress || value.All(char.IsAsciiDigit))
            && value.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or '/')
            && !Words.Contains(value)
        )
            return value;
        // Ansible must not read a value as a template.
        return (value.Contains('{', StringComparison.Ordinal) ? "!unsafe " : "") + YamlWriter.Quote(value);
    }
}
