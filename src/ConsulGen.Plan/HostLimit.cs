namespace ConsulGen.Plan;

/// <summary>The value of <c>ansible-playbook --limit</c> for a change that concerns only some hosts.</summary>
internal static class HostLimit
{
    /// <summary>In characters. A longer pattern would bury the plan, and a run without it is right too.</summary>
    private const int MaxLength = 1000;

    /// <summary>More names are shorter as a pattern.</summary>
    private const int MaxNames = 10;

    /// <returns>Null if a limited run wouldn't apply the whole change, or would save nothing.</returns>
    public static string? Create(TopologyChange change, ClusterObjects objects)
    {
        // A limited run rotates no key, and deletes nothing.
        if (change.Agents.Any(change.RotatesGossipKey) || objects.Changes.Any(o => o.New is null))
            return null;
        var machines = change.New.Managed.Hosts.ToLookup(h => h.MachineId);
        var changing = FindHosts(change, objects).Select(h => h.MachineId).Distinct().ToList();
        if (changing.Count == 0 || changing.Count == machines.Count)
            return null;
        var namesakes = change.New.Managed.Hosts.ToLookup(h => h.Name, StringComparer.Ordinal);
        var (exact, names, addresses) = (new List<string>(), new List<string>(), new List<string>());
        foreach (var hosts in changing.Select(id => machines[id]))
            if (hosts.Select(h => h.AnsibleName).FirstOrDefault(name => name is not null) is { } name)
                (changing.Count <= MaxNames ? exact : names).Add(name);
            else
            {
                names.AddRange(hosts.Select(NameOf));
                addresses.Add(hosts.First().Address);
            }

        // The team's inventory can have the name, the name with a domain, or the address: see match_machines in the
        // playbook. With a list of names, Ansible would skip the others, and the run would still succeed.
        string[] pattern = names.Count == 0 ? [] : [$@"~({Alternatives([.. names, .. addresses])})(\.|$)"];
        var limit = string.Join(',', [.. exact, .. pattern]);
        return limit.Length > MaxLength ? null : limit;

        string NameOf(Host host) =>
            namesakes[host.Name].Any(h => h.MachineId != host.MachineId) ? $"{host.Name}.{host.Datacenter}" : host.Name;
    }

    private static List<Host> FindHosts(TopologyChange change, ClusterObjects objects)
    {
        var changed = change.Hosts.Where(h => h.Update == HostUpdate.Add || !h.Keys.IsEmpty).Select(h => h.Host);
        var written = objects.Changes.Select(o => o.New!).ToList();
        var registering = written.Where(o => o.Type == ClusterObjects.ExternalService).Select(o => o.Owner!);
        var hosts = changed.Concat(registering).Where(h => h.IsManaged).ToList();
        // A run changes objects in Consul only for the datacenters of its hosts.
        var covered = hosts.Select(h => h.Datacenter).ToHashSet(StringComparer.Ordinal);
        if (written.Exists(o => o.Owner is null || !covered.Contains(o.Owner.Datacenter)))
            foreach (var datacenter in change.New.Managed.Datacenters.Where(d => !covered.Contains(d.Name)))
                hosts.AddRange(datacenter.Servers.Concat(datacenter.Clients).Take(1));
        return hosts;
    }

    /// <summary>Such as <c>web[12][0-9]|db</c>. Ansible would split the pattern at a colon.</summary>
    private static string Alternatives(IEnumerable<string> names)
    {
        var escaped = names.Select(name => Regex.Escape(name).Replace(":", @"\x3a", StringComparison.Ordinal));
        var parts = escaped.Select(name => (Start: name, End: "")).Distinct().ToList();
        while (parts.Exists(part => EndsWithDigit(part.Start)))
            parts =
            [
                .. from part in parts
                let length = part.Start.Length - (EndsWithDigit(part.Start) ? 1 : 0)
                group part.Start[length..] by (part.Start[..length], part.End, length == part.Start.Length) into digits
                select (digits.Key.Item1, AnyOf(string.Concat(digits.Order(StringComparer.Ordinal))) + digits.Key.End),
            ];
        return string.Join('|', parts.Select(part => part.Start + part.End));

        static bool EndsWithDigit(string text) => text is [.., >= '0' and <= '9'];

        static string AnyOf(string digits) =>
            digits.Length < 2 ? digits
            : digits.Length > 2 && digits[^1] - digits[0] == digits.Length - 1 ? $"[{digits[0]}-{digits[^1]}]"
            : $"[{digits}]";
    }
}
