using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Gives hosts their inherited settings, with variables in the place of whole values such as <c>"${vars.ports}"</c>.
/// Later stages can't tell these from written values. Hosts with the same variables share the results.
/// </summary>
internal sealed class HostLevels(Expansion expansion)
{
    /// <summary>A variable that is missing stays, and is reported for the hosts that use the setting.</summary>
    private readonly Expansion _preview = expansion.CreatePreview();

    private readonly Dictionary<Level, EffectiveLevel> _inherited = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<EffectiveLevel, EffectiveLevel> _levels = [];
    private readonly Dictionary<(Entry Setting, MapValue Vars), (Value? Value, long Characters)> _settings = [];

    public EffectiveLevel Resolve(Level level)
    {
        var inherited = EffectiveLevel.Resolve(level, _inherited);
        if (inherited.Vars.IsEmpty || !inherited.Settings.HasPlaceholders)
            return inherited;
        return _levels.TryGetValue(inherited, out var known) ? known : _levels[inherited] = InsertVariables(inherited);
    }

    private EffectiveLevel InsertVariables(EffectiveLevel level)
    {
        var placeholders = new Placeholders(facts: null, level.Vars, others: null, _preview);
        var characters = 0L;
        var settings = new List<Entry>(level.Settings.Entries.Length);
        foreach (var setting in level.Settings.Entries)
        {
            var (value, size) = setting.Value.HasPlaceholders && setting.Key != "vars"
                ? _settings.GetOrAdd((setting, level.Vars), _ => Insert(setting))
                : (setting.Value, 0);
            characters += size;
            if (value is not null)
                settings.Add(value == setting.Value ? setting : setting with { Value = value });
        }

        return settings.SequenceEqual(level.Settings.Entries)
            ? level
            : new EffectiveLevel(MapValue.Sorted(settings, level.Settings.Origin)) { InsertedCharacters = characters };

        (Value?, long) Insert(Entry setting)
        {
            var before = _preview.Limit.Characters;
            return (placeholders.InsertVariables(setting), _preview.Limit.Characters - before);
        }
    }
}
