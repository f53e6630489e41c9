using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Checks how large the result of an inventory would be before creating it. Some parts grow with the product of
/// servers, hosts, services or scrape jobs.
/// </summary>
public sealed class TopologySize
{
    /// <summary>Characters around a setting, such as quotes and indentation.</summary>
    private const int OverheadPerSetting = 8;

    /// <summary>Characters of a server's address in another host's file.</summary>
    private const int Address = 16;

    private readonly FindingBag _findings;
    private readonly Dictionary<Level, EffectiveLevel> _levels = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<EffectiveLevel, long> _characters = new(ReferenceEqualityComparer.Instance);
    private int _servers;
    private long _services;
    private long _text;
    private long _firewalls;
    private long _copied;

    private TopologySize(FindingBag findings) => _findings = findings;

    /// <summary>Reports a finding and returns false if a limit is exceeded.</summary>
    public static bool IsWithinLimits(Inventory inventory, FindingBag findings)
    {
        if (Limits.AreExceeded(findings))
            return false;
        if (inventory.Datacenters.Length > Limits.Datacenters)
            Limits.Report(
                findings,
                inventory.Datacenters.OrderBy(d => d.Span.Line).ElementAt(Limits.Datacenters).Span,
                $"{Limits.Count(Limits.Datacenters)} datacenters",
                "Use one inventory for each group of federated datacenters."
            );
        new TopologySize(findings).Count(inventory);
        return !Limits.AreExceeded(findings);
    }

    private void Count(Inventory inventory)
    {
        foreach (var datacenter in inventory.Datacenters)
        {
            var serverCount = datacenter.Hosts.Count(h => h.Role == Role.Server);
            var networks = new Lazy<int>(() => Network.Aggregate(AddressesOf(datacenter)).Count());
            // Each range has two addresses.
            var ranges = new Lazy<int>(() => Network.Ranges(AddressesOf(datacenter)).Count() * 2);
            foreach (var host in datacenter.Hosts)
                Count(host, serverCount, level =>
                    (level.Firewall.Text(LevelKey.FirewallTool) == "nftables" ? ranges : networks).Value
                );
        }

        var jobs = inventory.Prometheus?.Map("jobs") ?? MapValue.Empty;
        var scrapeTargets = (long)jobs.Entries.Length * _servers;
        if (scrapeTargets > Limits.ScrapeTargets)
            Limits.Report(
                _findings,
                jobs.Entries[^1].KeySpan,
                $"{Limits.Count(Limits.ScrapeTargets)} scrape jobs, counted once for each server",
                "Use one tag for several services."
            );
    }

    private static IEnumerable<string> AddressesOf(DatacenterEntry datacenter) =>
        datacenter.Networks.IsEmpty
            ? datacenter.Hosts.Select(h => h.Address?.Text ?? "").Where(Consul.Address.IsIP)
            : datacenter.Networks;

    /// <param name="addresses">The number of addresses in the firewall rules of a host. Each host has all of
    /// them.</param>
    private void Count(HostEntry host, int serverCount, Func<EffectiveLevel, int> addresses)
    {
        var level = ResolveAndCount(host.Level, host);
        if (!_characters.TryGetValue(level, out var characters))
            _characters[level] = characters = Characters(level);
        characters += (long)serverCount * Address;
        AddAndCheck(ref _text, characters, Limits.SettingsText, host.Span, "characters in the settings of its hosts");
        if (!level.Firewall.IsEmpty)
            AddAndCheck(
                ref _firewalls,
                (long)addresses(level) * Address,
                Limits.SettingsText,
                host.Span,
                "characters in the firewalls of its hosts",
                "Set the datacenter's `networks`, so that firewalls don't list each host."
            );
        if (host.Role == Role.Server && ++_servers == Limits.Servers + 1)
            Limits.Report(
                _findings,
                host.Span,
                $"{Limits.Count(Limits.Servers)} servers",
                "Use 3 or 5 servers in each datacenter. All other hosts are clients."
            );
        if (host.Role != Role.LoadBalancer)
            AddAndCheck(
                ref _services,
                level.Services.Entries.Sum(service => CountInstances(service.Value, level.Vars)),
                Limits.ServiceFiles,
                host.Span,
                "services, counted once for each host"
            );
    }

    /// <summary>Resolves the levels from the top, and counts what each copies before the next one.</summary>
    private EffectiveLevel ResolveAndCount(Level level, HostEntry host)
    {
        if (_levels.TryGetValue(level, out var known))
            return known;
        var above = level.Parent is { } parent ? ResolveAndCount(parent, host) : null;
        if (_copied > Limits.InheritedValues && above is not null)
            return _levels[level] = above;
        var effective = EffectiveLevel.Resolve(level, _levels);
        if (above is not null && !ReferenceEquals(effective, above))
            AddAndCheck(
                ref _copied,
                CountCopiedEntries(effective.Settings, above.Settings),
                Limits.InheritedValues,
                host.Span,
                "inherited values",
                "Set values for groups instead of single hosts, or use several inventories."
            );
        return effective;
    }

    /// <summary>The number of entries in maps that a level copies because it changes them.</summary>
    private static long CountCopiedEntries(MapValue effective, MapValue above)
    {
        if (ReferenceEquals(effective, above) || above.IsEmpty)
            return 0;
        long sum = effective.Entries.Length;
        foreach (var entry in effective.Entries)
            if (entry.Value is MapValue map && above[entry.Key] is MapValue inherited)
                sum += CountCopiedEntries(map, inherited);
        return sum;
    }

    private void AddAndCheck(
        ref long sum,
        long more,
        int limit,
        SourceSpan span,
        string what,
        string help = "Use several inventories."
    )
    {
        if (sum <= limit && sum + more > limit)
            Limits.Report(_findings, span, $"{Limits.Count(limit)} {what}", help);
        sum += more;
    }

    private static long Characters(EffectiveLevel level) =>
        Characters(level.Agent)
        + level.Services.Entries.Sum(service => Characters(service, level.Vars))
        + Characters(level.GetCopiedSettings(HostKinds.Agents | HostKinds.LoadBalancers));

    private static long Characters(Entry service, MapValue vars) =>
        (service.Key.Length + Characters((service.Value as MapValue)?.Without("loop") ?? service.Value))
        * CountInstances(service.Value, vars);

    private static long CountInstances(Value service, MapValue vars) =>
        (service as MapValue)?["loop"] is { } loop ? CountItems(loop, vars) : 1;

    /// <summary>It doesn't follow variables in variables. <see cref="ExpansionLimit"/> counts these later.</summary>
    private static long CountItems(Value loop, MapValue vars) =>
        loop switch
        {
            ListValue list => list.Items.Sum(item => item is ScalarValue ? CountItems(item, vars) : 1),
            PendingMerge { Below: ListValue { Adds: true } } merge =>
                CountItems(merge.Above, vars) + CountItems(merge.Below, vars),
            PendingMerge merge => CountItems(merge.Below, vars),
            ScalarValue { Text: var text } when PlaceholderSyntax.IsVariable(text) =>
                (vars.At(text["${vars.".Length..^1].Split('.')) as ListValue)?.Items.Length ?? 1,
            ScalarValue or MapValue or SecretValue => 1,
        };

    private static long Characters(Value value) =>
        value switch
        {
            ScalarValue scalar => scalar.Text.Length + OverheadPerSetting,
            ListValue list => list.Items.Sum(Characters) + OverheadPerSetting,
            MapValue map => map.Entries.Sum(e => e.Key.Length + Characters(e.Value)) + OverheadPerSetting,
            SecretValue or PendingMerge => OverheadPerSetting,
        };
}
