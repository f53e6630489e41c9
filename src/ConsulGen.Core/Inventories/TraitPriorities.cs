using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// The <c>priority</c> of each trait, which orders the traits that a host gets through <c>hosts_from</c>. A trait
/// applies after those that it uses, so it has at least their priority.
/// </summary>
internal sealed class TraitPriorities(YamlMapping root)
{
    public const string Key = "priority";

    private readonly Dictionary<string, YamlMapping?> _traits =
        (root["traits"] as YamlMapping)?.Entries.ToDictionary(e => e.Key.Text, e => e.Value as YamlMapping) ?? [];

    private readonly Dictionary<string, long?> _known = [];

    /// <summary>0 if neither the trait nor one that it uses has a priority.</summary>
    public long this[string trait] => Find(trait) ?? 0;

    private long? Find(string name)
    {
        // Too many traits, and a cycle of traits, have their own findings.
        if (_traits.Count > Limits.Traits || _traits.GetValueOrDefault(name) is not { } trait)
            return null;
        if (!_known.TryAdd(name, null))
            return _known[name];
        var own = trait[Key] is YamlScalar number && CoreSchema.Resolve(number) is (ScalarKind.Integer, var text)
            ? long.Parse(text, CultureInfo.InvariantCulture)
            : (long?)null;
        return _known[name] = Traits.Names(trait).Select(used => Find(used.Text)).Append(own).Max();
    }
}
