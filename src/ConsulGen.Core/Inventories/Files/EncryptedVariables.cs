using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// The variables of a list of hosts that come from a protected file. Ansible exports them in plain text, so ConsulGen
/// lists their names in <c>_meta</c>. The committed export keeps the names that the inventory uses.
/// </summary>
public sealed class EncryptedVariables
{
    /// <summary>The key of the list of variables from Ansible Vault.</summary>
    public const string Key = "encrypted_variables";

    /// <summary>The key of the list of variables that Git protects. See <see cref="FormatOrigin"/>.</summary>
    public const string GitKey = "protected_variables";

    public const string Rule = "encrypted-variable";

    private const string IgnoredWord = "ignored";

    private readonly Dictionary<string, Mark> _marks = [];

    /// <summary>The values that were read, by the name of their variable.</summary>
    private readonly Dictionary<string, List<Value>> _read = [];

    internal EncryptedVariables(MapValue? export)
    {
        var meta = export?["_meta"] as MapValue;
        if (meta?.Find(GitKey) is { } origins)
            foreach (var origin in origins.Value.ListItems<ScalarValue>())
                if (origin.Text.Split(' ', 3) is [var name, var word, var file])
                    _marks[name] = new(Parse(word), file, [origins.KeySpan, origin.Span]);
        if (meta?.Find(Key) is { } list)
            foreach (var name in list.Value.ListItems<ScalarValue>())
                _marks[name.Text] = new(new(ProtectionKind.Vault), File: null, [list.KeySpan, name.Span]);

        static Protection Parse(string word) =>
            word == IgnoredWord ? new(ProtectionKind.Ignored) : new(ProtectionKind.Filtered, word);
    }

    /// <summary>The parts of <c>_meta</c> that the committed export must keep.</summary>
    internal IEnumerable<SourceSpan> UsedSpans =>
        _read.Keys.SelectMany(name => _marks.GetValueOrDefault(name)?.Spans ?? []);

    /// <summary>Such as <c>motto ignored group_vars/all.yml</c> or <c>motto git-crypt hosts.ini</c>.</summary>
    public static string FormatOrigin(string name, Protection protection, string file) =>
        $"{name} {(protection.Kind == ProtectionKind.Ignored ? IgnoredWord : protection.Cause)} {file}";

    /// <param name="path">A variable, or a part of one, such as <c>placement.zone</c>.</param>
    internal bool Contains(string path) => _marks.Count > 0 && _marks.ContainsKey(NameOf(path));

    internal void NoteRead(string path, Value value) => _read.GetOrAdd(NameOf(path), _ => []).Add(value);

    /// <summary>Lists each protected variable that was read, at its name in the inventory if that has it.</summary>
    /// <param name="selections">Each <c>hosts_from</c> that reads this list.</param>
    /// <param name="path">The path of the list.</param>
    /// <param name="ofList">The protection of the list itself, if the team maintains it.</param>
    internal IEnumerable<ProtectedValue> List(
        List<(SourceSpan At, HostsFromOptions Options)> selections,
        string path,
        Protection? ofList
    )
    {
        var all = selections.ConvertAll(selection => selection.Options);
        var taken = all.SelectMany(options => options.Vars.Append(options["zone"])).OfType<YamlScalar>().ToList();
        var compared = all.SelectMany(options => options.Where.Values.Select(c => c.Key)).ToList();
        // These only select hosts. So they reach the list, but not the bundle.
        var selecting = compared.Select(name => NameOf(name.Text)).Concat(RoleVariable.All.Select(v => v.Name))
            .Except(taken.Select(name => NameOf(name.Text)))
            .ToHashSet();
        foreach (var (name, values) in _read.OrderBy(variable => variable.Key, StringComparer.Ordinal))
        {
            var fromList = ofList is null || selecting.Contains(name) ? null : new Mark(ofList, path, []);
            if ((_marks.GetValueOrDefault(name) ?? fromList) is not { } mark)
                continue;
            var span = taken.Concat(compared).FirstOrDefault(written => NameOf(written.Text) == name)?.Span;
            var leaves = values.SelectMany(value => value.Leaves()).OfType<ScalarValue>();
            ImmutableArray<string> texts = [.. leaves.Select(leaf => leaf.Text).Distinct()];
            yield return new(mark.Protection, Rule, span ?? selections[0].At, mark.Describe(name), mark.Advise())
            {
                HostList = path,
                Variable = name,
                Texts = texts,
                Traces = [.. texts.Select(ProtectedValue.FindTrace)],
            };
        }
    }

    private static string NameOf(string path) => path.IndexOf('.') is >= 0 and var dot ? path[..dot] : path;

    /// <param name="File">The file that defines the variable. Null if it is unknown.</param>
    /// <param name="Spans">Where the export says so. Empty if the list itself is protected.</param>
    private sealed record Mark(Protection Protection, string? File, SourceSpan[] Spans)
    {
        public string Describe(string name) =>
            File is null
                ? $"`{name.Truncate()}` is encrypted with Ansible Vault, but its value"
                : $"{Protection.Describe(File.Truncate(200))}, but the value of its variable `{name.Truncate()}`";

        public string Advise()
        {
            var plain = Protection.Kind == ProtectionKind.Ignored ? "Git doesn't ignore" : "isn't encrypted";
            var fix = Spans is []
                ? "Remove the variable from `hosts_from`."
                : $"Move what ConsulGen needs to a variable in a file that {plain}, and run `consulgen prepare`.";
            return $"{fix} If it has no secret, add `# consulgen:ignore {Rule} REASON` here.";
        }
    }
}
