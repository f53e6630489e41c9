using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The addresses at which an agent listens, as far as the inventory says. Only the host can resolve a template.
/// </summary>
public static partial class Listening
{
    private const string Default = "127.0.0.1";

    private const string SocketScheme = "unix://";

    private static readonly ImmutableArray<string> Keys = ["bind_addr", "client_addr", "serf_lan", "serf_wan"];

    /// <summary>Whether other machines can't connect to the port.</summary>
    public static bool IsLocalOnly(Agent agent, string port) =>
        IsKnown(agent, port) && AddressFromOutside(agent, port) is null;

    /// <summary>
    /// The address that others use: the host's address if the port is bound to it. Null if nobody can connect, or if
    /// only the host knows.
    /// </summary>
    public static string? AddressFromOutside(Agent agent, string port)
    {
        // Others can't reach a loopback address, unless the host's own address is one: then all hosts share a machine.
        var binds = (BindsOf(agent, port) ?? [])
            .Where(b => !Address.IsLoopback(b) || Address.IsLoopback(agent.Address))
            .ToList();
        if (binds.Count == 0)
            return null;
        var listensOnOwnAddress = binds.Exists(b => Address.IsAny(b) || b == agent.Address);
        return listensOnOwnAddress || !Address.IsIP(agent.Address) ? agent.Address : binds[0];
    }

    /// <summary>Address and port for other machines. If the inventory doesn't say, the most likely ones.</summary>
    public static string EndpointFromOutside(Agent agent, string port) =>
        Address.WithPort(AddressFromOutside(agent, port) ?? agent.Address, agent.Ports[port]);

    /// <summary>Whether the port is bound to an address that other machines can reach.</summary>
    public static bool IsOpen(Agent agent, string port) =>
        agent.Ports[port].IsOpen && BindsOf(agent, port) is { } binds && !binds.All(Address.IsLoopback);

    /// <summary>The addresses as text for a message.</summary>
    public static string Describe(Agent agent, string port) =>
        BindsOf(agent, port) is { IsEmpty: false } binds ? string.Join(" and ", binds) + " only" : "no IP address";

    /// <summary>The setting that contains the address. None for the default.</summary>
    public static SourceSpan SpanOf(Agent agent, string port) => Setting(agent, port)?.Span ?? SourceSpan.None;

    /// <summary>
    /// The addresses in canonical form, without sockets. Null if only the host knows them (agent/config/builder.go, all
    /// versions).
    /// </summary>
    public static ImmutableArray<string>? BindsOf(Agent agent, string port) =>
        IsKnown(agent, port) ? KnownBindsOf(agent, port) : null;

    /// <summary>Whether the inventory contains all addresses.</summary>
    public static bool IsKnown(Agent agent, string port) =>
        Setting(agent, port) is not { } setting || IsWritten(setting);

    /// <summary>The addresses that the inventory contains, without those that only the host knows.</summary>
    public static ImmutableArray<string> KnownBindsOf(Agent agent, string port)
    {
        if (Setting(agent, port) is not { } setting)
            return [port is "server" or "serf_lan" or "serf_wan" ? "0.0.0.0" : Default];
        var addresses = Words(setting).Where(word => !word.StartsWith(SocketScheme, StringComparison.Ordinal));
        return [.. addresses.Select(Address.Canonical)];
    }

    /// <summary>
    /// The address for programs on the agent's own host. Null if there is none, or if only the host knows it.
    /// </summary>
    public static string? LocalAddressOf(Agent agent, string port)
    {
        var binds = KnownBindsOf(agent, port);
        if (binds.Any(b => b is "0.0.0.0" or "127.0.0.1" or "::" or "localhost"))
            return "127.0.0.1";
        if (binds.Any(b => b is "::1"))
            return "::1";
        // Take the first IP address. A pool's stand-in counts, because each machine replaces it with its IP address.
        return binds.FirstOrDefault(Pool.BecomesIP);
    }

    /// <summary>The first socket, such as <c>unix:///run/consul.sock</c>. Null if there is none.</summary>
    public static string? SocketOf(Agent agent, string port) =>
        Words(Setting(agent, port)).FirstOrDefault(w => w.StartsWith(SocketScheme, StringComparison.Ordinal));

    public static bool HasSocket(Agent agent)
    {
        var addresses = agent.Config.Map("addresses").Entries.Select(entry => entry.Value).OfType<ScalarValue>();
        return addresses.Any(address => address.Text.Contains(SocketScheme, StringComparison.Ordinal));
    }

    /// <summary>All settings for addresses, by their keys.</summary>
    public static IEnumerable<(string Key, ScalarValue Value)> SettingsOf(Agent agent)
    {
        foreach (var key in Keys)
            if (agent.Config[key] is ScalarValue value)
                yield return (key, value);
        foreach (var entry in agent.Config.Map("addresses").Entries)
            if (entry.Value is ScalarValue value)
                yield return ($"addresses.{entry.Key}", value);
    }

    /// <summary>The addresses in a setting, in canonical form. Null if the key isn't about addresses.</summary>
    public static string? AddressesIn(string path, string text)
    {
        var isAboutAddresses = Keys.Contains(path)
            || path.StartsWith("addresses.", StringComparison.Ordinal)
            || path.StartsWith("advertise_addr", StringComparison.Ordinal);
        if (!isAboutAddresses)
            return null;
        var words = text.Split(' ').Select(w => w.Contains(':', StringComparison.Ordinal) ? Address.Canonical(w) : w);
        return string.Join(' ', words);
    }

    /// <summary>Whether the setting contains no template.</summary>
    private static bool IsWritten(Value setting) =>
        setting is ScalarValue { Kind: ScalarKind.String } text && !text.Text.Contains("{{", StringComparison.Ordinal);

    /// <summary>The words outside templates, which can contain spaces.</summary>
    private static string[] Words(Value? setting)
    {
        if (setting is not ScalarValue { Kind: ScalarKind.String } scalar)
            return [];
        var text = IsWritten(scalar) ? scalar.Text : Template().Replace(scalar.Text, " ");
        return text.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);
    }

    [GeneratedRegex("{{.*?}}", RegexOptions.Singleline | RegexOptions.CultureInvariant)]
    private static partial Regex Template();

    private static Value? Setting(Agent agent, string port) =>
        port switch
        {
            "serf_lan" or "serf_wan" => agent.Config[port] ?? agent.Config["bind_addr"],
            "server" => agent.Config["bind_addr"],
            _ when DefinitionKeys.IsSet(agent.Config.Map("addresses"), port) => agent.Config.Map("addresses")[port],
            _ => agent.Config["client_addr"],
        };
}

/// <summary>The address that Consul returns to clients of a service.</summary>
public static class ServiceAddress
{
    /// <summary>
    /// Whether the address is a loopback address, at which other hosts find themselves. It doesn't matter if a sidecar
    /// has its own address, or if the agent itself has a loopback address, because all hosts are one machine then.
    /// </summary>
    public static bool IsLocalOnly(Agent agent, MapValue service)
    {
        if (service["address"].AsLiteral()?.Text is not { } address)
            return false;
        if (!Address.IsAny(address) && !Address.IsLoopback(address))
            return false;
        var sidecarHasAddress = DefinitionKeys.IsSet(service.Map("connect").Map("sidecar_service"), "address");
        return !sidecarHasAddress && !Address.IsLoopback(agent.AdvertisedAddress);
    }
}

/// <summary>
/// The address that an agent gives to others for Raft and gossip: <c>advertise_addr</c>, or <c>bind_addr</c> if that is
/// a single address. Source: agent/config/builder.go, 1.1.0 to 1.21.4. Keys for one IP family, such as
/// <c>advertise_addr_ipv4</c>, only change the catalog.
/// </summary>
public static class AdvertisedAddress
{
    /// <summary>
    /// The address that the agent advertises. If the agent detects its address itself, this is the host's address in
    /// the inventory.
    /// </summary>
    public static string Find(Agent agent) => SettingOf(agent)?.Text ?? agent.Address;

    /// <summary>The address of a server in the WAN pool.</summary>
    public static string FindWan(Agent server) => WanSettingOf(server)?.Text ?? server.WanAddress ?? server.Address;

    /// <summary>The setting that contains the address. Null if the agent detects it.</summary>
    public static ScalarValue? SettingOf(Agent agent) => SettingIn(agent.Config);

    /// <summary>The setting that contains the address for other datacenters. Null if the agent detects it.</summary>
    public static ScalarValue? WanSettingOf(Agent agent) =>
        Setting(agent.Config, "advertise_addr_wan") ?? SettingOf(agent);

    /// <summary>The address in a configuration. Null if it isn't set, or if only the host can know it.</summary>
    public static string? FindIn(MapValue config) => Usable(SettingIn(config));

    /// <summary>The address in <c>advertise_addr_wan</c>.</summary>
    public static string? FindWanIn(MapValue config) => Usable(Setting(config, "advertise_addr_wan"));

    private static string? Usable(ScalarValue? setting) =>
        setting is not null && Address.IsIP(setting.Text) && !Address.IsLoopback(setting.Text) ? setting.Text : null;

    private static ScalarValue? SettingIn(MapValue config) =>
        Setting(config, "advertise_addr") ?? Setting(config, "bind_addr");

    private static ScalarValue? Setting(MapValue config, string key)
    {
        if (config[key] is not ScalarValue { Kind: not ScalarKind.Null, Text.Length: > 0 } setting)
            return null;
        if (Address.IsAny(setting.Text))
            return null;
        var address = Address.Canonical(setting.Text);
        return address == setting.Text
            ? setting
            : new ScalarValue(ScalarKind.String, address) { Origin = setting.Origin };
    }
}
