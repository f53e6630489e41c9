namespace ConsulGen.Cli;

/// <summary>Collects all effective values of a host.</summary>
internal sealed class HostValues
{
    private readonly ImmutableArray<HostValue>.Builder _values = ImmutableArray.CreateBuilder<HostValue>();

    private HostValues() { }

    public static ImmutableArray<HostValue> Read(Host host)
    {
        var values = new HostValues();
        values.Add("address", host.Address, new Origin(host.AddressSpan, "host " + host.Name));
        if (host is Agent agent)
            values.AddAgent(agent);
        else if (host is LoadBalancer balancer)
            values.AddBalancer(balancer);
        foreach (var setting in host.Settings.Entries)
            values.AddValue(setting.Key, setting.Value);
        values.AddMap("firewall", host.Firewall?.Source ?? MapValue.Empty);
        foreach (var file in host.CustomFiles)
        {
            values.Add("files." + file.Name, file.Path, file.Source.Origin);
            values.AddMap("files." + file.Name, file.Block.Without("dest").Without("text"));
            // A custom file's text can be long, and can contain passwords.
            if (file.Block.Text("text") is { } text)
                values.Add(
                    $"files.{file.Name}.text",
                    "sha256:" + Content.HashOf(Encoding.UTF8.GetBytes(text))[..12],
                    file.Block["text"]?.Origin
                );
        }

        values.AddMap("vars", host.Vars());
        return values._values.ToImmutable();
    }

    private void AddAgent(Agent agent)
    {
        Add("role", agent.Role.Name, new Origin(agent.Span, ""));
        AddIfSet("wan_address", agent.WanAddress, agent.Sources.WanAddress);
        AddIfSet("zone", agent.Zone, agent.Sources.Zone);
        AddPlacement(agent);
        AddIfSet("dns_forward", agent.DnsForward?.Text, agent.DnsForward);
        if (agent is { IsServer: true, Backup: { } backup })
            AddBackup(backup);
        foreach (
            var (key, value) in new[]
            {
                ("version", agent.Install.Version.ToString()),
                ("binary", agent.Install.Binary),
                ("config_dir", agent.Install.ConfigDir),
                ("config_format", agent.Install.Json ? "json" : "hcl"),
                ("user", agent.Install.User),
                ("group", agent.Install.Group),
                ("service_manager", agent.Install.Supervisor ? "supervisor" : "systemd"),
                ("unit", agent.Install.Unit),
                ("unit_dir", agent.Install.UnitDir),
            }
        )
            Add("consul." + key, value, agent.Install.Source[key]?.Origin);
        AddMap("agent", agent.Config);
        foreach (var service in agent.Services)
            AddMap("services." + service.Id, service.Definition);
    }

    private void AddBackup(Backup backup)
    {
        foreach (
            var (key, value) in new[]
            {
                ("every", FormattableString.Invariant($"{backup.EveryMinutes}m")),
                ("keep", FormattableString.Invariant($"{backup.Keep}")),
                ("dir", backup.Dir),
                ("run_on", backup.OnEveryServer ? "all" : "leader"),
                ("token_file", backup.TokenFile),
                ("textfile_dir", backup.TextfileDir),
            }
        )
            if (value is not null)
                Add("backup." + key, value, backup.Source[key]?.Origin);
    }

    private void AddBalancer(LoadBalancer balancer)
    {
        Add("role", "load balancer", new Origin(balancer.Span, ""));
        AddPlacement(balancer);
        Add("software", balancer.Software, balancer.Sources.Software?.Origin);
        AddIfSet("vip", balancer.Vip?.Text, balancer.Vip);
        foreach (var listener in balancer.Listeners)
            Add(
                $"listeners.{listener.Role.Key}.{listener.Name.Name}",
                Address.WithPort(balancer.PublicAddress, listener.Port),
                new Origin(listener.Span, "")
            );
    }

    private void AddPlacement(Host host)
    {
        AddIfSet("managed", host.IsManaged ? null : "false", host.Sources.Managed);
        AddIfSet("port_offset", host.Sources.PortOffset?.Text, host.Sources.PortOffset);
        AddIfSet("port_set", host.Sources.PortSet?.Text, host.Sources.PortSet);
    }

    private void AddMap(string prefix, MapValue map)
    {
        foreach (var entry in map.Entries)
            AddValue($"{prefix}.{entry.Key}", entry.Value);
    }

    private void AddValue(string key, Value value)
    {
        if (value is MapValue { IsEmpty: false } map)
            AddMap(key, map);
        else
            _values.Add(new HostValue(key, value));
    }

    private void AddIfSet(string key, string? text, ScalarValue? source)
    {
        if (text is not null && source is not null)
            Add(key, text, source.Origin);
    }

    /// <param name="origin">Null for a default.</param>
    private void Add(string key, string text, Origin? origin) =>
        _values.Add(
            new HostValue(key, new ScalarValue(ScalarKind.String, text) { Origin = origin ?? Origin.Derived })
            {
                IsDefault = origin is null,
                IsWord = true,
            }
        );
}

/// <summary>A difference between hosts. Hosts with the same difference are combined.</summary>
/// <param name="Old">In the order of the topology. Empty if only one side has the hosts, like
/// <paramref name="New"/>.</param>
/// <param name="Keys">In ordinal order. One side can lack the key.</param>
internal sealed record HostDifference(
    ImmutableArray<Host> Old,
    ImmutableArray<Host> New,
    ImmutableArray<(HostValue? Old, HostValue? New)> Keys
)
{
    /// <summary>Compares hosts with the same name and datacenter.</summary>
    public static ImmutableArray<HostDifference> Compare(IEnumerable<Host> old, IEnumerable<Host> next, ValueText text)
    {
        // Duplicate names are an error that lint reports. The first one counts.
        var before = old.DistinctBy(h => h.BundlePath).ToDictionary(h => h.BundlePath, StringComparer.Ordinal);
        var pairs = next.DistinctBy(h => h.BundlePath)
            .Select(h => (Old: before.Remove(h.BundlePath, out var former) ? former : null, New: (Host?)h))
            .ToList();
        return
        [
            .. pairs
                .Concat(before.Values.Select(h => (Old: (Host?)h, New: (Host?)null)))
                .Select(p => (p.Old, p.New, Keys: p is { Old: { } a, New: { } b } ? Compare(a, b) : []))
                .Where(p => p.Old is null || p.New is null || !p.Keys.IsEmpty)
                .GroupBy(p => Signature(p.Old, p.New, p.Keys, text), StringComparer.Ordinal)
                .Select(g => new HostDifference(
                    [.. g.Select(p => p.Old).OfType<Host>()],
                    [.. g.Select(p => p.New).OfType<Host>()],
                    g.First().Keys
                )),
        ];
    }

    public static ImmutableArray<(HostValue? Old, HostValue? New)> Compare(Host old, Host next)
    {
        var before = ByKey(old);
        var after = ByKey(next);
        return
        [
            .. before
                .Keys.Union(after.Keys, StringComparer.Ordinal)
                .Order(StringComparer.Ordinal)
                .Select(k => (Old: before.GetValueOrDefault(k), New: after.GetValueOrDefault(k)))
                .Where(p => !ValueComparison.AreEqual(p.Old?.Value, p.New?.Value)),
        ];
    }

    private static Dictionary<string, HostValue> ByKey(Host host)
    {
        var values = new Dictionary<string, HostValue>(StringComparer.Ordinal);
        foreach (var value in HostValues.Read(host))
            values.TryAdd(value.Key, value);
        return values;
    }

    /// <summary>Equal for hosts with the same difference.</summary>
    private static string Signature(
        Host? old,
        Host? next,
        IEnumerable<(HostValue? Old, HostValue? New)> keys,
        ValueText text
    )
    {
        return string.Join(
            '\n',
            keys.SelectMany(k => new[] { (k.New ?? k.Old)?.Key, TextOf(k.Old), TextOf(k.New) })
                .Prepend($"{(next ?? old)?.Datacenter} {old is null} {next is null}")
        );

        string TextOf(HostValue? value) => value is null ? "" : text.Format(value.Value);
    }
}
