using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The agent's configuration, in HCL or JSON. A key that HCL can't express gets a file of its own.</summary>
internal sealed class AgentConfigEmitter : IAgentEmitter
{
    public FileKind Kind => FileKind.Agent;

    public ImmutableArray<string> Keys { get; } = ["services"];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (host is Agent { Install: var install })
            yield return new(
                install.Unit,
                $"The Consul agent. It runs as the user `{install.User}`, which is created if it is missing."
            );
    }

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        var config = SecretSplit.WithoutSecrets(agent.Config);
        var isJson = agent.Install.ConfigFormat == ConfigFormat.Json;
        foreach (var entry in config.Entries.Where(entry => !isJson && NeedsJson(entry)))
        {
            config = config.Without(entry.Key);
            var text = ConfigLayout.Write(MapValue.InOrder((entry.Key, entry.Value)), isJson: true);
            yield return Create($"{agent.Install.ConfigDir}/consul-{Slug.Create(entry.Key)}.json", text);
        }

        yield return Create(AgentConfigFile.PathOf(agent), ConfigLayout.Write(config, isJson));

        HostFile Create(string path, string text) =>
            new(path, new Content(text), "0640", "root", agent.Install.Group) { Effect = FileEffect.Reload };
    }

    /// <summary>Only some lists of watches need JSON. All get it, so that one more watch renames no file.</summary>
    private static bool NeedsJson(Entry entry) =>
        entry is { Key: "watches", Value: ListValue { Items.IsEmpty: false } } || HclLimits.Exceeds(entry, "");
}

/// <summary>The path and format of the agent's main configuration.</summary>
internal static class AgentConfigFile
{
    public static string PathOf(Agent agent) =>
        $"{agent.Install.ConfigDir}/consul.{(agent.Install.ConfigFormat == ConfigFormat.Json ? "json" : "hcl")}";
}

/// <summary>
/// Finds values that HCL 1 can't express. In maps with free keys, such as <c>proxy.config</c>, Consul reads a list with
/// one item as that item. In JSON, it does that only for the map's own values, and not further down (lib/decode; tried
/// with 1.22.7 and 2.1.1). Files with such a deeper list are written as JSON.
/// </summary>
internal static class HclLimits
{
    /// <summary>Whether the map has a value that needs JSON.</summary>
    /// <param name="prefix">The prefix of the map's keys in Consul's table: empty, or <c>service.</c>.</param>
    public static bool Exceeds(MapValue map, string prefix) => map.Entries.Any(entry => Exceeds(entry, prefix));

    /// <inheritdoc cref="Exceeds(MapValue, string)"/>
    public static bool Exceeds(Entry entry, string prefix) =>
        HasListOfOne(entry.Value)
        && AgentKeys.Instance.Find(prefix, entry.Key) is { } key
        && key switch
        {
            { Type: "map<string,any>" } => Maps(entry.Value).Any(HasDeeperListOfOne),
            { ChildPrefix: not null, Children.IsEmpty: true } => true,
            _ => Maps(entry.Value).Any(inner => Exceeds(inner, key.ChildPrefix ?? "")),
        };

    private static bool HasDeeperListOfOne(MapValue map) =>
        map.Entries.SelectMany(entry => Maps(entry.Value)).Any(HasListOfOne);

    private static IEnumerable<MapValue> Maps(Value value) =>
        value switch
        {
            MapValue map => [map],
            ListValue list => list.Items.OfType<MapValue>(),
            ScalarValue or SecretValue or PendingMerge => [],
        };

    private static bool HasListOfOne(Value value) =>
        value switch
        {
            ListValue { Items.Length: 1 } => true,
            ListValue list => list.Items.Any(HasListOfOne),
            MapValue map => map.Entries.Any(e => HasListOfOne(e.Value)),
            ScalarValue or SecretValue or PendingMerge => false,
        };
}
