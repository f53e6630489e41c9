using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Cloud discovery in a join list: <c>provider=aws tag_key=consul tag_value=prod</c>.
/// Source: github.com/hashicorp/go-discover in each release from 1.1.0 to 1.19.2.
/// </summary>
internal static partial class CloudJoin
{
    /// <summary>
    /// The keys that each provider requires. Keys that a provider can find on the machine are left out.
    /// </summary>
    private static readonly ImmutableArray<(string Provider, ImmutableArray<string> Needs)> RequiredKeys =
    [
        ("aliyun", ["region", "tag_key", "tag_value"]),
        ("aws", ["tag_key", "tag_value"]),
        ("digitalocean", ["tag_name"]),
        ("gce", ["tag_value"]),
        ("mdns", ["service"]),
        ("os", ["tag_key", "tag_value"]),
        ("tencentcloud", ["region", "tag_key", "tag_value"]),
    ];

    /// <summary>Whether a cloud probably replaces the machine of a host, because it uses discovery.</summary>
    public static bool IsReplaced(Agent agent) =>
        agent.Pool is null && agent.RetryJoin?.Items.OfType<ScalarValue>().Any(i => IsCloudJoin(i.Text)) is true;

    /// <summary>
    /// Whether an entry uses cloud discovery. Like Consul, this finds <c>provider=</c> anywhere in the entry.
    /// </summary>
    public static bool IsCloudJoin(string entry) => entry.Contains("provider=", StringComparison.Ordinal);

    /// <summary>
    /// Why a release can't use the entry, and the fix; null if it can. Neither contains a value, because values can be
    /// secrets.
    /// </summary>
    public static (string Why, string Help)? Problem(string entry, ConsulVersion version)
    {
        var words = new Dictionary<string, string>();
        foreach (var word in Words().Matches(entry).Select(m => m.Value))
        {
            var equals = word.IndexOf('=', StringComparison.Ordinal);
            if (equals < 1 || equals == word.Length - 1)
                return (
                    "The entry contains a word that is not `key=value`",
                    "Write `key=value`, without spaces around `=`."
                );
            var key = word[..equals];
            var value = word[(equals + 1)..];
            if (!value.StartsWith('"') && value.Contains('=', StringComparison.Ordinal))
                return ($"The value of `{key}` contains `=`", "Put the value in double quotes.");
            if (!words.TryAdd(key, value.Trim('"')))
                return ($"The entry contains `{key}` twice", "Remove one of them.");
        }

        var provider = words.GetValueOrDefault("provider", "");
        var known = AllowedValues.JoinProviders.KnownTo(version);
        if (!known.Contains(provider))
            return (
                $"Consul {version} doesn't support the provider \"{provider.Truncate()}\"",
                $"Use one of {string.Join(", ", known)}."
            );
        if (provider == "azure" && !HasTagOrScaleSet())
            return (
                "The provider azure needs either a tag or a scale set",
                "Set `tag_name` and `tag_value`, or `resource_group` and `vm_scale_set`. Remove the other pair."
            );
        var needs = RequiredKeys.FirstOrDefault(n => n.Provider == provider).Needs;
        var missing = needs.IsDefault ? null : needs.FirstOrDefault(n => !words.ContainsKey(n));
        return missing is null ? null : ($"The provider {provider} needs `{missing}`", $"Add `{missing}=…`.");

        bool HasTagOrScaleSet() =>
            HasOnlyAzureKeys("tag_name", "tag_value") || HasOnlyAzureKeys("resource_group", "vm_scale_set");

        bool HasOnlyAzureKeys(params string[] pair) =>
            words.Keys.Where(k => k is "tag_name" or "tag_value" or "resource_group" or "vm_scale_set")
                .ToHashSet()
                .SetEquals(pair);
    }

    /// <summary>Words separated by spaces. Text in double quotes can contain spaces.</summary>
    [GeneratedRegex("""(?:"(?:[^"\\]|\\.)*"|[^\s"])+""")]
    private static partial Regex Words();
}
