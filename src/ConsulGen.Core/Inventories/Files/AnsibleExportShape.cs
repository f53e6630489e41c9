using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Inventories;

/// <summary>The shape of the output of <c>ansible-inventory --list</c>.</summary>
internal static class AnsibleExportShape
{
    /// <summary>Finds the first item of another shape, which could hide hosts, and says what belongs there.</summary>
    public static (Value Item, string Expected)? FindOddItem(MapValue export)
    {
        foreach (var (name, _, value) in export.Entries)
        {
            if (value is not MapValue map)
                return (value, name == "_meta" ? "an object" : "a group with `hosts` or `children`");
            if ((name == "_meta" ? FindInVariables(map["hostvars"]) : FindInGroup(map)) is { } odd)
                return odd;
        }

        return null;
    }

    /// <summary>The <c>vars</c> that <c>--export</c> leaves on groups, by name. Empty for other formats.</summary>
    public static Dictionary<string, Entry> ListGroupVariables(MapValue export) =>
        (export["_meta"] is null ? [] : export.Entries)
            .SelectMany(group => (group.Value as MapValue)?.Map("vars").Entries ?? [])
            .DistinctBy(variable => variable.Key)
            .ToDictionary(variable => variable.Key);

    private static (Value, string)? FindInVariables(Value? hosts)
    {
        var odd = hosts is MapValue map ? map.Entries.FirstOrDefault(host => host.Value is not MapValue)?.Value : hosts;
        return odd is null ? null : (odd, "an object with variables");
    }

    private static (Value, string)? FindInGroup(MapValue group)
    {
        foreach (var names in new[] { group["hosts"], group["children"] }.OfType<Value>())
        {
            if (names is not ListValue list)
                return (names, "a list of names");
            if (list.Items.FirstOrDefault(item => !IsName(item)) is { } odd)
                return (odd, "the name of a host or a group");
        }

        return null;

        static bool IsName(Value item) => item is ScalarValue { Kind: ScalarKind.String or ScalarKind.Integer };
    }
}
