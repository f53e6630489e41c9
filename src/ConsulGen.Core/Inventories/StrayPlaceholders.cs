using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Reports our placeholders in the blocks that go into the bundle as they are written. Other names in <c>${…}</c> can
/// belong to Prometheus or Consul there.
/// </summary>
public static partial class StrayPlaceholders
{
    public static void Report(YamlMapping root, FindingBag findings)
    {
        Visit(root["header"], "header");
        Visit(root["prometheus"], "prometheus");
        foreach (var key in Inventory.AclObjectKeys)
            Visit((root["acl"] as YamlMapping)?[key], $"acl.{key}");

        void Visit(YamlNode? node, string block)
        {
            if (node is YamlMapping map)
                foreach (var (key, value) in map.Entries)
                {
                    Visit(key, block);
                    Visit(value, block);
                }
            else if (node is YamlSequence list)
                foreach (var item in list.Items)
                    Visit(item, block);
            else if (node is YamlScalar scalar && Placeholder().Match(scalar.Text) is { Success: true } found)
                findings.Add(
                    "invalid-placeholder",
                    scalar.Span,
                    $"`{found.Value.Truncate()}` would stay as it is, because placeholders don't work in `{block}`.",
                    "Write the value itself. To share it with other keys, use a YAML anchor."
                );
        }
    }

    [GeneratedRegex(@"\$\{((vars|hosts|servers)\.[^}\s]+|servers)\}")]
    private static partial Regex Placeholder();
}
