using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Collects all effective values of a host.</summary>
internal sealed class HostValues
{
    private readonly ImmutableArray<HostValue>.Builder _values = ImmutableArray.CreateBuilder<HostValue>();

    private HostValues() { }

    public static ImmutableArray<HostValue> Read(Host host)
    {
        var values = new HostValues();
        values.Add("address", host.Address, new Origin(host.AddressSpan, new(LevelKind.Host, host.Name)));
        if (host is Agent agent)
            values.AddAgent(agent);
        else if (host is LoadBalancer balancer)
            values.AddBalancer(balancer);
        foreach (var setting in host.Settings.Entries)
            values.AddValue(setting.Key, setting.Value);
        values.AddMap("pool", host.Pool?.Source ?? MapValue.Empty);
        values.AddMap("firewall", host.Firewall?.Source ?? MapValue.Empty);
        foreach (var file in host.CustomFiles)
        {
            values.Add("files." + file.Name, file.Path, file.Source.Origin);
            values.AddMap("files." + file.Name, file.Block.Without("dest").Without("text"));
            // Show only a hash of a custom file's text, because the text can be long, and can contain passwords.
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
        Add("role", agent.Role.Name, new Origin(agent.Span));
        AddIfSet("wan_address", agent.WanAddress, agent.Sources.WanAddress);
        AddIfSet("zone", agent.Zone, agent.Sources.Zone);
        AddPlacement(agent);
        AddIfSet("dns_forward", agent.DnsForward?.Name, agent.DnsForward?.Source);
        if (agent is { IsServer: true, Backup: { } backup })
            AddBackup(backup);
        foreach (var (key, value) in agent.Install.ListSettings())
            Add("consul." + key, value, agent.Install.Source[key]?.Origin);
        AddMap("agent", agent.Config);
        foreach (var service in agent.Services)
            AddMap("services." + service.Id, service.Settings);
        foreach (var app in agent.Apps)
            AddMap("apps." + app.Name, app.HideTexts());
    }

    private void AddBackup(Backup backup)
    {
        (string Key, string? Value)[] settings =
        [
            ("every", FormattableString.Invariant($"{backup.EveryMinutes}m")),
            ("keep", FormattableString.Invariant($"{backup.Keep}")),
            ("dir", backup.Dir),
            ("run_on", backup.OnEveryServer ? "all" : "leader"),
            ("token_file", backup.TokenFile),
            ("textfile_dir", backup.TextfileDir),
        ];
        foreach (var (key, value) in settings)
            if (value is not null)
                Add("backup." + key, value, backup.Source[key]?.Origin);
    }

    private void AddBalancer(LoadBalancer balancer)
    {
        Add("role", "load balancer", new Origin(balancer.Span));
        AddPlacement(balancer);
        Add("software", balancer.Software, balancer.Sources.Software?.Origin);
        AddIfSet("vip", balancer.Vip?.Text, balancer.Vip);
        foreach (var listener in balancer.Listeners)
            Add(
                $"listeners.{listener.Role.Key}.{listener.Name.Name}",
                Address.WithPort(balancer.PublicAddress, listener.Port),
                new Origin(listener.Span)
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
