using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The agent's main configuration, in HCL or JSON.</summary>
internal sealed class AgentConfigEmitter : IAgentEmitter
{
    public FileKind Kind => FileKind.Agent;

    public IEnumerable<HostFile> Emit(Agent agent, TemplateSet templates)
    {
        var config = SecretSplit.WithoutSecrets(agent.Config);
        var path = AgentConfigFile.PathOf(agent);
        var text = path.EndsWith(".json", StringComparison.Ordinal)
            ? JsonWriter.Write(config)
            : HclWriter.Write(config, GeneratedComment.Text);
        yield return new HostFile(path, new Content(text), "0640", "root", agent.Install.Group)
        {
            Effect = FileEffect.Reload,
        };
    }
}

/// <summary>The path and format of the agent's main configuration.</summary>
internal static class AgentConfigFile
{
    public static string PathOf(Agent agent) => $"{agent.Install.ConfigDir}/consul.{(IsJson(agent) ? "json" : "hcl")}";

    public static bool IsJson(Agent agent) =>
        agent.Install.ConfigFormat == ConfigFormat.Json || HclLimits.Exceeds(agent.Config, "");
}

/// <summary>
/// Finds values that HCL 1 can't express. In maps with free keys, such as <c>proxy.config</c>, Consul reads a list with
/// one item as that item (seen in 1.8.4 and 1.10.11). These files are written as JSON, which Consul reads too.
/// </summary>
internal static class HclLimits
{
    /// <summary>Whether the map has a value that needs JSON.</summary>
    /// <param name="prefix">The prefix of the map's keys in Consul's table: empty, or <c>service.</c>.</param>
    public static bool Exceeds(MapValue map, string prefix)
    {
        foreach (var entry in map.Entries)
        {
            if (!HasListOfOne(entry.Value) || AgentKeys.Instance.Find(prefix, entry.Key) is not { } key)
                continue;
            if (HasFreeKeys(key) || Maps(entry.Value).Any(inner => Exceeds(inner, key.ChildPrefix ?? "")))
                return true;
        }

        return false;
    }

    private static bool HasFreeKeys(AgentKey key) =>
        key.Type == "map<string,any>" || (key.ChildPrefix is not null && key.Children.IsEmpty);

    private static IEnumerable<MapValue> Maps(Value value) =>
        value switch
        {
            MapValue map => [map],
            ListValue list => list.Items.OfType<MapValue>(),
            _ => [],
        };

    private static bool HasListOfOne(Value value) =>
        value switch
        {
            ListValue { Items.Length: 1 } => true,
            ListValue list => list.Items.Any(HasListOfOne),
            MapValue map => map.Entries.Any(e => HasListOfOne(e.Value)),
            _ => false,
        };
}
