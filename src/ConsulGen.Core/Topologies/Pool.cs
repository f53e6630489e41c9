using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Machines that have no name or address before they boot. One <see cref="Agent"/> stands for all of them. Its node
/// name and its address are stand-ins that no file format escapes, and that each machine replaces at boot.
/// </summary>
/// <param name="Name">The name of its group.</param>
/// <param name="Source">The inventory's <c>pool</c>, after placeholders are expanded.</param>
/// <param name="Networks">Those of its datacenter. A machine uses its first IPv4 address in one of them.</param>
public sealed record Pool(string Name, MapValue Source, ImmutableArray<string> Networks)
{
    /// <summary>The stand-in for a machine's IP address. No such name exists (RFC 2606).</summary>
    public const string Address = "pool-address.invalid";

    /// <summary>The directory in which a machine has its settings and its templates.</summary>
    public const string Directory = "/etc/consul-pool";

    public const string SettingsFile = Directory + "/settings.json";

    /// <summary>
    /// The name under which a pool of servers gets its management token. That is a separate token from the cluster's.
    /// </summary>
    public const string ManagementSecret = "pool:management";

    /// <summary>The key of <c>node_meta</c> in which each machine names its pool.</summary>
    public const string MetaKey = "consulgen-pool";

    /// <summary>How an author names a value of <c>values_command</c>: <c>${values.zone}</c>.</summary>
    public const string ValuePlaceholder = "values.";

    /// <summary>The prefix of the text that such a placeholder becomes in the files, until a machine boots.</summary>
    private const string ValueStandIn = "pool-value-";

    /// <summary>The number of servers. 1 if it isn't set, as for clients.</summary>
    public int Size { get; init; } = 1;

    /// <summary>Begins the node name of each machine.</summary>
    public string Prefix { get; init; } = Name + "-";

    /// <summary>The stand-in for a machine's node name, which by default ends with 12 random hex digits.</summary>
    public string NodeName => Prefix + "xxxxxxxxxxxx";

    /// <summary>The names of the values that a machine gets from <c>values_command</c>.</summary>
    public ImmutableArray<string> ValueNames { get; init; } = [];

    /// <summary>A program and its arguments that print the values. Empty if there is none.</summary>
    public ImmutableArray<string> ValuesCommand { get; init; } = [];

    /// <summary>A program and its arguments that print the secrets. Empty if they are in a file.</summary>
    public ImmutableArray<string> SecretsCommand { get; init; } = [];

    public string SecretsFile { get; init; } = Directory + "/secrets.json";

    /// <summary>The URL below which a machine downloads Consul.</summary>
    public string Mirror { get; init; } = "https://releases.hashicorp.com/consul";

    /// <summary>Whether <c>values_command</c> provides the node name. It can be that of an earlier machine.</summary>
    public bool ReusesNames => ValueNames.Contains("node_name");

    /// <summary>The inventory's <c>deploy.api</c>. Null unless it is a pool of servers.</summary>
    public Uri? Api { get; init; }

    /// <summary>Whether the text is an IP address, at least after a machine has booted.</summary>
    public static bool BecomesIP(string text) => text == Address || Consul.Address.IsIP(text);

    /// <summary>
    /// Whether a key of <c>tokens.json</c> has the form <c>DATACENTER.POOL.management</c>, under which that file stores
    /// a pool's <see cref="ManagementSecret"/>.
    /// </summary>
    public static bool IsManagementToken(string name) => name.Split('.') is [_, _, .., "management"];

    /// <summary>The stand-in for one of the <see cref="ValueNames"/>. It is a valid DNS label.</summary>
    public string StandInFor(string name) =>
        name == "node_name" ? NodeName : $"{ValueStandIn}{name.Replace('_', '-')}-xxxx";

    /// <summary>Whether a machine must fill in the text.</summary>
    public bool HasStandIns(string text) =>
        text.Contains(Address, StringComparison.Ordinal)
        || text.Contains(NodeName, StringComparison.Ordinal)
        || text.Contains(ValueStandIn, StringComparison.Ordinal);

    /// <summary>The first text with a stand-in in the value. Null if there is none.</summary>
    public ScalarValue? FindStandIn(Value value) =>
        value.Leaves().OfType<ScalarValue>().FirstOrDefault(scalar => HasStandIns(scalar.Text));

    /// <summary>Turns ACL rules for the stand-in, such as <c>node "NAME"</c>, into rules for all machines.</summary>
    public string ApplyToPrefix(string rules) =>
        rules.Replace($" \"{NodeName}\" ", $"_prefix \"{Prefix}\" ", StringComparison.Ordinal);
}
