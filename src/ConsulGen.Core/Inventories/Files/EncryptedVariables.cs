using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// The variables of an Ansible export that come from a file of Ansible Vault. Ansible exports them in plain text, so
/// ConsulGen lists their names in <c>_meta</c>. The committed export keeps the names that the inventory uses.
/// </summary>
public sealed class EncryptedVariables
{
    /// <summary>The key of that list.</summary>
    public const string Key = "encrypted_variables";

    public const string Rule = "encrypted-variable";

    private readonly Entry? _list;
    private readonly Dictionary<string, ScalarValue> _names = [];
    private readonly SortedSet<string> _read = new(StringComparer.Ordinal);

    internal EncryptedVariables(MapValue? export)
    {
        _list = (export?["_meta"] as MapValue)?.Find(Key);
        foreach (var name in (_list?.Value).ListItems<ScalarValue>())
            _names[name.Text] = name;
    }

    /// <summary>The parts of the list that the committed export must keep.</summary>
    internal IEnumerable<SourceSpan> UsedSpans =>
        _read.Count == 0 ? [] : _read.Select(name => _names[name].Span).Append(_list!.KeySpan);

    /// <param name="path">A variable, or a part of one, such as <c>placement.zone</c>.</param>
    internal bool Contains(string path) => _names.Count > 0 && _names.ContainsKey(NameOf(path));

    internal void NoteRead(string path)
    {
        if (Contains(path))
            _read.Add(NameOf(path));
    }

    /// <summary>Reports each variable that was read, at its name in the inventory if that has it.</summary>
    /// <param name="selections">Each <c>hosts_from</c> that reads this export.</param>
    internal void Report(IEnumerable<(SourceSpan At, HostsFromOptions Options)> selections, FindingBag findings)
    {
        var written = selections.SelectMany(selection => ListNames(selection.Options));
        foreach (var name in _read)
            findings.Add(
                Rule,
                written.FirstOrDefault(path => NameOf(path.Text) == name)?.Span ?? selections.First().At,
                $"`{name.Truncate()}` is encrypted with Ansible Vault, but its value would be in plain text in the "
                    + "list of hosts, which you commit to Git.",
                "Move what ConsulGen needs to a variable in a file that isn't encrypted, and run `consulgen prepare`. "
                    + $"If it has no secret, add `# consulgen:ignore {Rule} REASON` here."
            );
    }

    private static IEnumerable<YamlScalar> ListNames(HostsFromOptions options) =>
        options.Vars.Concat(options.Where.Values.Select(c => c.Key)).Append(options["zone"]).OfType<YamlScalar>();

    private static string NameOf(string path) => path.Split('.')[0];
}
