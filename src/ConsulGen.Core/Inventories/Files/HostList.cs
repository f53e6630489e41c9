using System.Diagnostics;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// A JSON file with hosts: the output of <c>ansible-inventory --list</c> or <c>terraform output -json</c>, or a map
/// from names to addresses or variables. It can contain secrets, so this class records which parts it uses.
/// </summary>
internal sealed partial class HostList
{
    /// <summary>What ansible-core 2.22 displays for a value of an encrypted file, also inside other words.</summary>
    public const string Redacted = "$REDACTED$";

    /// <summary>The only key of an object in which Ansible wraps text that is no template.</summary>
    private const string UnsafeKey = "__ansible_unsafe";

    private readonly bool _hasRedactions;
    private readonly FindingBag _syntax = new();
    private readonly MapValue? _root;

    /// <summary>The indexes in the text at which used keys and values start.</summary>
    private readonly HashSet<int> _used = [];
    private readonly HashSet<Value> _usedWhole = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<string, List<string>> _privateAddressVariables = [];
    private readonly Lazy<(Value, string)?> _oddItem;
    private readonly Dictionary<string, Entry> _groupVariables;
    private SourceSpan? _redaction;

    public HostList(SourceText source)
    {
        Source = source;
        // Each value takes at least two characters.
        IsTooLarge = source.Text.Length > 2 * Limits.HostListValues
            && JsonParser.CountValues(source.Text) > Limits.HostListValues;
        if (!IsTooLarge && source.Text.AsSpan().TrimStart().StartsWith('{'))
            _root = ConfigText.Read(source, _syntax, maxJsonValues: Limits.HostListValues);
        // Ansible wraps all text from a cloud's API: variables, and also the names of hosts and groups.
        _root = _root?.Select(entry => Normalize(entry.Value));
        Encrypted = new EncryptedVariables(_root);
        _oddItem = new(() => AnsibleExportShape.FindOddItem(_root!));
        _groupVariables = AnsibleExportShape.ListGroupVariables(_root ?? MapValue.Empty);
        _hasRedactions = source.Text.Contains(Redacted, StringComparison.Ordinal);
        // Redactions can break the syntax: a redacted number has no quotes, and redacted keys can repeat. So a syntax
        // error in such a file counts as a redaction.
        _redaction = _hasRedactions ? SyntaxError : null;
    }

    public SourceText Source { get; private set; }

    /// <summary>Whether it has more than <see cref="Limits.HostListValues"/>. It isn't read then.</summary>
    public bool IsTooLarge { get; }

    /// <summary>Records each variable that <see cref="Variable"/> reads.</summary>
    public EncryptedVariables Encrypted { get; }

    /// <summary>The groups, if this is an export of Ansible.</summary>
    public AnsibleGroups Groups => field ??= new(this, _root!);

    /// <summary>The characters that Ansible's references have given on all hosts.</summary>
    public long ReferencedCharacters { get; set; }

    /// <summary>The first variable that was read so far, and that the export has on a group. Null if none.</summary>
    public Entry? HiddenVariable { get; private set; }

    /// <summary>The first part of an Ansible export that has an unknown shape. Null if there is none.</summary>
    private (Value Item, string Expected)? OddItem => _oddItem.Value;

    /// <summary>The first place where <see cref="Redacted"/> hides something that was read so far, or null.</summary>
    public SourceSpan? Redaction => _redaction is { } span ? span with { Source = Source } : null;

    /// <summary>The first mistake in the syntax. Null if there is none.</summary>
    public SourceSpan? SyntaxError
    {
        get
        {
            // Ignore repeated keys that consist of asterisks. They are masked keys in a copy that `transition` wrote.
            var mistake = _syntax.Findings.FirstOrDefault(f => _root is null || f.Span.Text.Trim('"', '*').Length > 0);
            if (mistake is not null)
                return mistake.Span with { Source = Source };
            return _root is null ? new SourceSpan(Source, 1, 1, 1) : null;
        }
    }

    /// <summary>A sentence about the character at the <see cref="SyntaxError"/>, if that is the cause.</summary>
    public string? PastedCharacter =>
        _syntax.Findings is [{ Span: { Source: { } original } at }, ..]
            ? ConfigText.DescribePasted(original, original.IndexOf(at.Line, at.Column))
            : null;

    /// <summary>
    /// Replaces all that wasn't used so far with asterisks. Later positions point into this copy, so no report can show
    /// the rest. The copy is valid JSON, and selects the same hosts.
    /// </summary>
    public void MaskUnused()
    {
        foreach (var span in Encrypted.UsedSpans)
            Use(span);
        Source = Source.WithText(IsTooLarge ? "" : Token().Replace(Source.Text, Mask));

        string Mask(Match token)
        {
            if (_used.Contains(token.Index) || token.ValueSpan is "null" or $"\"{UnsafeKey}\"")
                return token.Value;
            var isString = token.Length > 1 && token.ValueSpan.StartsWith('"');
            return isString ? $"\"{new string('*', token.Length - 2)}\"" : "0".PadRight(token.Length);
        }
    }

    /// <summary>JSON with only the keys and values that were used. It selects the same hosts.</summary>
    public string WriteUsed()
    {
        var options = new JsonSerializerOptions { NewLine = "\n", WriteIndented = true };
        return CopyUsed(_root!)!.ToJsonString(options) + "\n";

        bool IsUsed(SourceSpan span) => _used.Contains(Source.IndexOf(span.Line, span.Column));

        JsonNode? CopyUsed(Value value) =>
            value switch
            {
                _ when _usedWhole.Contains(value) => CopyWhole(value),
                MapValue map => JsonLines.Map(
                    map.Entries.Where(e => IsUsed(e.KeySpan)).Select(e => (e.Key, CopyUsed(e.Value) ?? Mask(e.Value)))
                ),
                ListValue list => JsonLines.List(list.Items.Select(CopyUsed).OfType<JsonNode>()),
                ScalarValue scalar when IsUsed(scalar.Span) => CopyText(scalar),
                ScalarValue or SecretValue or PendingMerge => null,
            };

        // `where` tells a variable with another value from a missing one.
        static JsonNode? Mask(Value value) => value.HoldsNull ? null : "***";
    }

    /// <summary>Records that a value is used with all that it contains, and with its types.</summary>
    public void UseWhole(Value value)
    {
        _usedWhole.Add(value);
        Use(value.Span);
        if (value is ScalarValue scalar)
            NoteRedaction(scalar.Text, scalar.Span);
        foreach (var entry in (value as MapValue)?.Entries ?? [])
            UseWhole(Get(value, entry.Key)!);
        foreach (var item in value.ListItems<Value>())
            UseWhole(item);
    }

    /// <summary>Records that a key or value is used, and returns its position for reports.</summary>
    public SourceSpan Use(SourceSpan span)
    {
        _used.Add(Source.IndexOf(span.Line, span.Column));
        return span with { Source = Source };
    }

    /// <summary>A host's variable, such as <c>placement.availability_zone</c>. Null if it has none.</summary>
    /// <remarks>If only Ansible knows a part of the path, it returns that part. See <see cref="DescribeUnknown"/>.
    /// </remarks>
    /// <param name="isAddress">Whether it is part of an address, which may come from a protected file.</param>
    public Value? Variable(Value host, string path, bool isAddress = false)
    {
        var value = FindVariable(host, path);
        if (value is not null && !isAddress)
            Encrypted.NoteRead(path, value);
        return value;
    }

    /// <summary>Finds a host's address, which isn't checked yet. It may come from an encrypted file.</summary>
    /// <param name="chosen">The variable that the inventory names. Null for the usual ones.</param>
    /// <returns>The variable for messages, and its value. That is null if it is missing.</returns>
    public (string Variable, Value? Value) FindAddress(Entry host, string? chosen, bool isAnsible)
    {
        var variable = chosen ?? (isAnsible ? "ansible_host" : "address");
        var address = host.Value is ScalarValue ? host.Value : FindVariable(host.Value, variable);
        if (address is not null || chosen is not null)
            return (variable, address);
        if (FindVariable(host.Value, "ansible_ssh_host") is { } older)
            return ("ansible_ssh_host", older);
        // Without the variable, Ansible connects to the host's name, so use that name. A name without a dot is often
        // only an alias of SSH, and doesn't count.
        if (host.Key.AsSpan().Contains('.') && Address.IsValid(host.Key))
            return (variable, new ScalarValue(ScalarKind.String, host.Key) { Origin = new(host.KeySpan) });
        return (variable, null);
    }

    /// <summary>
    /// The variables of an Ansible export that give a private address to a host whose own address is public. A value
    /// that several hosts share, such as that of a DNS server, is no host's own.
    /// </summary>
    /// <param name="chosen">As for <see cref="FindAddress"/>.</param>
    public List<string> ListPrivateAddressVariables(string? chosen) =>
        _privateAddressVariables.GetOrAdd(chosen ?? "", _ => FindPrivateAddressVariables(chosen));

    /// <summary>Keeps the host's private addresses in the export, so that the inventory can switch to one.</summary>
    public void UsePrivateAddresses(Entry host, string? chosen)
    {
        foreach (var name in ListPrivateAddressVariables(chosen))
            if (Address.IsPrivate(Peek(host.Value, name)) && FindVariable(host.Value, name) is { } address)
                Use(address.Span);
    }

    /// <summary>Says why only Ansible knows a value, as the end of a sentence. Null for other values.</summary>
    public string? DescribeUnknown(Value value) =>
        value switch
        {
            MapValue map when map["__ansible_vault"] is not null => "is encrypted with Ansible Vault",
            ScalarValue text when IsTemplate(text) => "is a template, which the export doesn't render",
            _ => null,
        };

    /// <summary>Whether Ansible would render a text. In other files, and in an unsafe text, braces are text.</summary>
    public bool IsTemplate(ScalarValue text) =>
        Jinja().IsMatch(text.Text) && _root!["_meta"] is not null && !text.IsUnsafe;

    /// <summary>The groups of an Ansible export that have hosts or children, in the order of the file.</summary>
    public IEnumerable<string> ListGroups() => Keys().Where(name => name is not ("_meta" or "all" or "ungrouped"));

    /// <summary>The hosts of a plain map, each with its address or variables.</summary>
    /// <exception cref="HostListException">The file has one of the other formats.</exception>
    public IEnumerable<Entry> FromMap(SourceSpan at)
    {
        if (_root!.Find("_meta") is not null)
            throw new HostListException(at, $"{Source.Path} is an inventory of Ansible.", "Add `group: NAME`.");
        if (_root.Entries.Any(e => e.Value is MapValue map && map["sensitive"] is not null && map["type"] is not null))
            throw new HostListException(at, $"{Source.Path} has outputs of Terraform.", "Add `output: NAME`.");
        return CheckHosts(_root);
    }

    /// <exception cref="HostListException">The output is missing, sensitive, or no map.</exception>
    public IEnumerable<Entry> FromTerraform(YamlScalar name)
    {
        var output = Get(_root, name.Text)
            ?? throw NotFound(name.Span, "output", name.Text, Suggestion.Ask(name.Text, Keys()));
        var subject = $"The output `{name.Text.Truncate()}`";
        if (Get(output, "sensitive") is ScalarValue { Text: "true" })
            throw new HostListException(
                name.Span,
                $"{subject} is sensitive, but its values would be in the bundle.",
                "Add an output with only names, addresses and zones."
            );
        return Get(output, "value") is MapValue hosts
            ? CheckHosts(hosts)
            : throw new HostListException(
                name.Span,
                $"{subject} is not a map from names to addresses or objects.",
                "Use a value such as `{ for i in aws_instance.web : i.tags.Name => i.private_ip }`."
            );
    }

    /// <summary>The hosts that a pattern selects. Like Ansible, it skips the names that match nothing.</summary>
    /// <exception cref="HostListException">The file has another format, or the pattern is invalid.</exception>
    public IEnumerable<Entry> FromAnsible(YamlScalar pattern)
    {
        if (Get(_root, "_meta") is not { } meta)
            throw new HostListException(
                pattern.Span,
                $"{Source.Path} is not the output of `ansible-inventory --list`.",
                "Write it with that command. For Terraform, use `output` instead of `group`."
            );
        if (OddItem is var (item, expected))
            throw new HostListException(
                item.Span with { Source = Source },
                $"Expected {expected} here. ConsulGen can't tell which hosts this export has.",
                "Write the file with `ansible-inventory --list`."
            );
        return Groups
            .Select(pattern)
            .Hosts.Select(h => new Entry(h.Text, h.Span, Get(Get(meta, "hostvars"), h.Text) ?? MapValue.Empty));
    }

    /// <summary>The error for a name in a pattern that matches nothing.</summary>
    public HostListException GroupNotFound(string name, SourceSpan at) =>
        NotFound(at, name.AsSpan().ContainsAny("*?[~") ? "group or host like" : "group", name, Groups.Suggest(name));

    private Value? FindVariable(Value host, string path)
    {
        if (_groupVariables.Count > 0 && _groupVariables.TryGetValue(path.Split('.')[0], out var ofGroup))
            HiddenVariable ??= ofGroup with { KeySpan = Use(ofGroup.KeySpan) };
        Value? value = host;
        foreach (var key in path.Length == 0 ? [] : path.Split('.'))
            value = value is not null && DescribeUnknown(value) is not null ? value : Get(value, key);
        return value is ScalarValue { Kind: ScalarKind.Null } ? null : value;
    }

    /// <summary>Unwraps the texts that are no templates, and spells numbers as Ansible prints them.</summary>
    private Value Normalize(Value value) =>
        value switch
        {
            MapValue { Entries: [{ Key: UnsafeKey, Value: var inner }] } => Normalize(inner).ReplaceScalars(MarkUnsafe),
            MapValue map => map.Select(this, static (entry, list) => list.Normalize(entry.Value)),
            ListValue list => list.With([.. list.Items.Select(Normalize)]),
            ScalarValue { Kind: ScalarKind.Integer or ScalarKind.Float } number => Spell(number),
            ScalarValue or SecretValue or PendingMerge => value,
        };

    private static ScalarValue MarkUnsafe(ScalarValue text) =>
        text.Kind == ScalarKind.String ? new(text.Kind, text.Text) { Origin = text.Origin, IsUnsafe = true } : text;

    /// <summary>Consul's JSON makes an integer of <c>2.0</c>, but Python keeps a float, and prints it so.</summary>
    private ScalarValue Spell(ScalarValue number)
    {
        var written = Source.Text.AsSpan(Source.IndexOf(number.Span.Line, number.Span.Column), number.Span.Length);
        var value = written.ContainsAny(".eE") ? double.Parse(written, CultureInfo.InvariantCulture) : double.NaN;
        if (!double.IsFinite(value))
            return number;
        var format = Math.Abs(value) is >= 1e15 and < 1e16 ? "F1" : "R";
        var text = value.ToString(format, CultureInfo.InvariantCulture).Replace('E', 'e');
        var spelling = text.AsSpan().ContainsAny('.', 'e') ? text : text + ".0";
        return new ScalarValue(ScalarKind.Float, number.Text) { Origin = number.Origin, Spelling = spelling };
    }

    /// <exception cref="HostListException">A host is neither an address nor an object.</exception>
    private ImmutableArray<Entry> CheckHosts(MapValue hosts) =>
        hosts.Entries.FirstOrDefault(host => host.Value is ListValue) is { } odd
            ? throw new HostListException(
                odd.Value.Span with { Source = Source },
                "Expected a host's address or an object with its variables, but this is a list.",
                "Map each name to one address, such as `\"web1\": \"10.0.1.1\"`."
            )
            : hosts.Entries;

    private static JsonNode? CopyWhole(Value value) =>
        value switch
        {
            MapValue map => new JsonObject(map.Entries.Select(e => KeyValuePair.Create(e.Key, CopyWhole(e.Value)))),
            ScalarValue { Kind: ScalarKind.String } text => CopyText(text),
            ScalarValue other => JsonNode.Parse(other.Spelling),
            ListValue list => new JsonArray([.. list.Items.Select(CopyWhole)]),
            SecretValue or PendingMerge => throw new UnreachableException("JSON has only scalars, lists and maps."),
        };

    private static JsonNode CopyText(ScalarValue text) =>
        text.IsUnsafe && Jinja().IsMatch(text.Text)
            ? new JsonObject { [UnsafeKey] = text.Text }
            : JsonValue.Create(text.Spelling);

    private List<string> FindPrivateAddressVariables(string? chosen)
    {
        var variables =
            from host in _root!.Map("_meta").Map("hostvars").Entries
            let own = Peek(host.Value, chosen ?? "ansible_host") is [_, ..] text ? text : host.Key
            from variable in (host.Value as MapValue)?.Entries ?? []
            let address = Peek(host.Value, variable.Key)
            where Address.IsPrivate(address) && PlainWord.IsMadeOf(variable.Key, "_")
            group (Address: address, IsAlternative: Address.IsPublic(own)) by variable.Key;
        return
        [
            .. from values in variables
            where values.Any(value => value.IsAlternative)
            where values.DistinctBy(value => value.Address).Count() == values.Count()
            where values.Key != (chosen ?? "ansible_host")
            select values.Key,
        ];
    }

    /// <summary>The text of a host's variable, which doesn't count as used. Empty if it has none.</summary>
    private static string Peek(Value host, string name) => (host as MapValue)?.Text(name) ?? "";

    private IEnumerable<string> Keys() => _root!.Entries.Select(e => e.Key);

    /// <summary>Returns the value at a key, and records that the key is used. Null if it is missing.</summary>
    public Value? Get(Value? parent, string key)
    {
        if (parent is not MapValue map)
            return null;
        if (map.Find(key) is { } entry)
        {
            Use(entry.KeySpan);
            if (entry.Value is ScalarValue scalar)
                NoteRedaction(scalar.Text, scalar.Span);
            return entry.Value;
        }

        // The missing key can be a redacted one, so record the first redacted key.
        if (_hasRedactions)
            foreach (var other in map.Entries)
                NoteRedaction(other.Key, other.KeySpan);
        return null;
    }

    /// <summary>Records that a text was read, in case Ansible has redacted a part of it.</summary>
    public void NoteRedaction(string text, SourceSpan span)
    {
        if (text.Contains(Redacted, StringComparison.Ordinal))
            _redaction ??= span;
    }

    private HostListException NotFound(SourceSpan at, string kind, string name, string? question) =>
        new(
            at,
            $"{Source.Path} has no {kind} `{name.Truncate()}`.",
            question ?? "Check the name, and export the hosts again."
        );

    [GeneratedRegex(@"\{[{%]")]
    private static partial Regex Jinja();

    [GeneratedRegex(@"""(?>[^""\\\r\n]+|\\[^\r\n])*""?|[^\s{}\[\],:""]+")]
    private static partial Regex Token();
}

/// <summary>A selection of hosts that fails. <see cref="HostsFrom"/> reports it as a finding.</summary>
internal sealed class HostListException(SourceSpan span, string message, string help) : Exception(message)
{
    public SourceSpan Span { get; } = span;

    public string Help { get; } = help;
}
