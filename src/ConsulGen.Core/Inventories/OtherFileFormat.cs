using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Recognizes YAML and JSON files of other tools, so that they get one finding instead of one for each key.
/// </summary>
public static partial class OtherFileFormat
{
    public const string Rule = "not-an-inventory";

    private const string Create = "Use an inventory instead. To create one, run `consulgen init`.";
    private const string Import = "To create an inventory from it, run `consulgen import` with this file.";

    /// <param name="root">Null for text that is not one YAML mapping, such as several Kubernetes manifests in one
    /// file.</param>
    /// <returns>True if the file is not an inventory, which is then reported.</returns>
    public static bool Report(SourceText source, YamlMapping? root, FindingBag findings)
    {
        HashSet<string> keys = root is null
            ? [.. TopLevelKey().Matches(source.Text).Select(match => match.Groups[1].Value)]
            : [.. root.Entries.Select(entry => entry.Key.Text)];
        if (keys.Contains("datacenters") || Recognize(source.Text, keys, root) is not var (format, help))
            return false;
        var message = format is null
            ? "This file is not an inventory. It has no `datacenters`, and most of its keys are unknown."
            : $"This file is {format}, not a ConsulGen inventory.";
        findings.Add(Rule, root?.Entries[0].Key.Span ?? new SourceSpan(source, 1, 1, 1), message, help);
        return true;
    }

    /// <summary>Whether a YAML file belongs to another tool. False for an inventory with mistakes.</summary>
    public static bool Matches(SourceText source) =>
        Report(source, YamlReader.Read(source, new FindingBag()), new FindingBag());

    /// <summary>Whether a JSON file has only keys of a Consul agent, and can't be an inventory.</summary>
    public static bool IsAgentConfig(SourceText source) =>
        YamlReader.Read(source, new FindingBag()) is { } root
        && Recognize(source.Text, [.. root.Entries.Select(e => e.Key.Text)], root) is (_, Import);

    private static (string? Format, string Help)? Recognize(string text, HashSet<string> keys, YamlMapping? root)
    {
        if (keys.Contains("apiVersion") && keys.Contains("kind"))
            return ("a Kubernetes manifest", Create);
        if (keys.Contains("services") && (root is null ? ContainerImage().IsMatch(text) : HasContainers(root)))
            return ("a Docker Compose file", Create);
        if (keys.Contains("scrape_configs"))
            return ("a Prometheus configuration", Create);
        if (keys.Contains("jobs") && keys.Contains("on"))
            return ("a GitHub Actions workflow", Create);
        if (root is null)
            return keys.Count == 0 && Play().IsMatch(text) ? ("an Ansible playbook", Create) : null;
        if (root["all"] is YamlMapping all && (all["children"] ?? all["hosts"]) is not null)
            return ("an Ansible inventory", "To take its hosts, run `consulgen init prod.yml --from FILE`.");

        var schema = InventorySchema.File;
        var known = schema.GetProperty("properties").EnumerateObject().Select(p => p.Name).ToHashSet();
        var agentKeys = schema.GetProperty("definitions").GetProperty("agent").GetProperty("properties");
        if (keys.All(k => agentKeys.TryGetProperty(k, out _)) && !keys.IsSubsetOf(known))
            return ("the configuration of a Consul agent", Import);
        // Many formats have keys such as `name` and `services`, so decide by the majority of the keys.
        var isMostlyForeign = !keys.Contains("consulgen") && 2 * keys.Count(IsForeign) > keys.Count;
        return isMostlyForeign ? (null, Create) : null;

        // Misplaced agent keys and datacenters don't count, because their own findings say where they belong.
        bool IsForeign(string key) =>
            !known.Contains(key)
            && KeySynonyms.Suggest(key, known) is null
            && !agentKeys.TryGetProperty(key, out _)
            && (root[key] as YamlMapping)?["servers"] is null;
    }

    private static bool HasContainers(YamlMapping root)
    {
        if (root["services"] is not YamlMapping services)
            return false;
        var definitions = services.Entries.Select(entry => entry.Value).OfType<YamlMapping>();
        return definitions.Any(service => service["image"] is not null || service["build"] is not null);
    }

    [GeneratedRegex("^\"?([A-Za-z][A-Za-z0-9_]*)\"?:(?=\\s|$)", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex TopLevelKey();

    [GeneratedRegex("^[ \t]+(image|build):|[{,] ?\"?image\"?:", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex ContainerImage();

    [GeneratedRegex(
        "^(- |  )(hosts|import_playbook|ansible\\.builtin\\.import_playbook):",
        RegexOptions.Multiline | RegexOptions.CultureInvariant
    )]
    private static partial Regex Play();
}
