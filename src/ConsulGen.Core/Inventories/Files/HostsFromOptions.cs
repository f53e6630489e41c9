using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Inventories;

/// <summary>The keys of <c>hosts_from</c> on one level, with those that it inherits.</summary>
/// <param name="Where">The value, or the list of values, that each of a host's variables must have.</param>
internal sealed record HostsFromOptions(
    ImmutableDictionary<string, YamlScalar> Values,
    ImmutableSortedDictionary<string, YamlEntry> Where
)
{
    public static readonly HostsFromOptions None = new(
        ImmutableDictionary<string, YamlScalar>.Empty,
        ImmutableSortedDictionary.Create<string, YamlEntry>(StringComparer.Ordinal)
    );

    /// <summary>The names of the variables that each host brings.</summary>
    public ImmutableArray<YamlScalar> Vars { get; private init; } = [];

    /// <summary>Whether the file is an export of Ansible.</summary>
    public bool IsAnsible => Values.ContainsKey("group");

    public YamlScalar? this[string key] => Values.GetValueOrDefault(key);

    /// <summary>Returns the options of a level below. It inherits all but <c>group</c> and <c>output</c>.</summary>
    public HostsFromOptions Override(YamlMapping level)
    {
        var values = Values.RemoveRange(["group", "output"]);
        var where = Where;
        var vars = Vars;
        foreach (var (key, value) in (level[HostsFrom.Key] as YamlMapping)?.Entries ?? [])
        {
            if (key.Text == "where")
                where = value is YamlMapping conditions ? conditions.Entries.Aggregate(where, Merge) : where.Clear();
            else if (key.Text == "vars")
                vars = [.. (value as YamlSequence)?.Items.OfType<YamlScalar>() ?? []];
            else if (value is YamlScalar { IsNull: false } scalar)
                values = values.SetItem(key.Text, scalar);
            else
                values = values.Remove(key.Text);
        }

        return new HostsFromOptions(values, where) { Vars = vars };
    }

    private static ImmutableSortedDictionary<string, YamlEntry> Merge(
        ImmutableSortedDictionary<string, YamlEntry> where,
        YamlEntry condition
    ) => condition.Value.IsNull ? where.Remove(condition.Key.Text) : where.SetItem(condition.Key.Text, condition);
}
