using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Inventories;

/// <summary>An entry of the inventory's <c>traits</c>.</summary>
/// <param name="level">Without a parent.</param>
internal sealed class Trait(YamlScalar key, Level level)
{
    public YamlScalar Key { get; } = key;

    public string Name => Key.Text;

    public Level Level { get; } = level;

    /// <summary>The names of the traits that this one uses.</summary>
    public required ImmutableArray<YamlScalar> Names { get; init; }

    /// <summary>Whether it has <c>hosts_from</c>.</summary>
    public required bool SelectsHosts { get; init; }

    /// <summary>See <see cref="TraitPriorities"/>.</summary>
    public required long Priority { get; init; }

    /// <summary>The valid ones among <see cref="Names"/>. Null before they are resolved.</summary>
    public List<Trait>? ResolvedTraits { get; set; }

    public bool IsUsed { get; set; }

    /// <summary>The traits that it brings to a host, in the order in which they apply. It is the last one.</summary>
    public List<Trait> Expansion => field ??= Expand([this]);

    /// <summary>Traits with those that they use. If there are several ways to one, the first counts.</summary>
    public static List<Trait> Expand(IEnumerable<Trait> traits)
    {
        HashSet<Trait> seen = [];
        List<Trait> result = [];
        foreach (var trait in traits)
            Add(trait);
        return result;

        void Add(Trait trait)
        {
            if (!seen.Add(trait))
                return;
            trait.ResolvedTraits?.ForEach(Add);
            result.Add(trait);
        }
    }
}
