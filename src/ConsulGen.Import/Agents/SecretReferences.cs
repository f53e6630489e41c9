namespace ConsulGen.Import;

/// <summary>
/// Replaces secrets with references: values of secret keys, and texts that look like secrets. It reads all agents
/// first, because a secret with a different value on each host becomes one reference.
/// </summary>
internal sealed class SecretReferences(FindingBag findings)
{
    /// <summary>If there are more different values, each host has its own.</summary>
    private const int MaxShared = 4;

    private readonly Dictionary<string, List<string>> _texts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (string Kind, string Source)> _sources = new(StringComparer.Ordinal);

    /// <summary>The secrets themselves, to keep them out of everything that is printed.</summary>
    public HashSet<string> Texts { get; } = new(StringComparer.Ordinal);

    private delegate Value Change(string name, ScalarValue secret);

    /// <summary>
    /// The source of each secret, by name: <c>env</c> and a variable, or <c>file</c> and a path on the host.
    /// </summary>
    public IReadOnlyDictionary<string, (string Kind, string Source)> Sources => _sources;

    /// <summary>Adds an existing reference. Its path can contain the host's name.</summary>
    public void AddSource(string name, string kind, string source, string host)
    {
        if (_sources.TryGetValue(name, out var known) && known.Source != source)
            source = source.Replace(host, "${node_name}", StringComparison.Ordinal);
        _sources[name] = (kind, source);
    }

    public void Collect(MapValue map, string prefix) => Walk(map, prefix, (name, secret) =>
        {
            Texts.Add(secret.Text);
            _counts[name] = _counts.GetValueOrDefault(name) + 1;
            if (!_texts.TryGetValue(name, out var texts))
                _texts[name] = texts = [];
            if (texts.Count <= MaxShared && !texts.Contains(secret.Text))
                texts.Add(secret.Text);
            return secret;
        });

    /// <summary>Replaces the secrets in a map that was read before.</summary>
    public MapValue ReplaceIn(MapValue map, string prefix) => Walk(map, prefix, (name, secret) =>
        {
            var texts = _texts[name];
            // Whether each host has its own value.
            var isOwn =
                texts.Count > MaxShared
                || (
                    texts.Count > 1 && texts.Count == _counts[name] && name.EndsWith("_token", StringComparison.Ordinal)
                );
            if (isOwn)
                return ReferToFile(name, secret);
            var at = texts.IndexOf(secret.Text);
            var full = at == 0 ? name : string.Create(CultureInfo.InvariantCulture, $"{name}_{at + 1}");
            // A script can have written the file with the value of a variable.
            var variable = (
                secret.Text.StartsWith("$ANSIBLE_VAULT", StringComparison.Ordinal)
                    ? null
                    : ShellWords.VariableIn(secret.Text)
            )
                ?? "CONSUL_" + full.ToUpperInvariant();
            _sources[full] = ("env", variable);
            findings.Add(
                ImportRules.Secret,
                secret.Span,
                secret.Span.Exists
                    ? $"This file contains a secret. The inventory refers to it as {full}."
                    : $"The inventory needs the secret {full}.",
                $"`consulgen secrets` reads it from the variable {variable}. You can name a file on the host instead, "
                    + "in `secrets`."
            );
            return new SecretValue(full) { Origin = secret.Origin };
        });

    /// <summary>A variable would give all hosts the same value.</summary>
    private SecretValue ReferToFile(string name, ScalarValue secret)
    {
        var path = "/etc/consul-secrets/${node_name}." + name;
        _sources[name] = ("file", path);
        findings.Add(
            ImportRules.Assumed,
            secret.Span,
            $"Each host has its own {name}. The inventory reads it from {path} on the host.",
            "Create this file on each host before you install the bundle."
        );
        return new SecretValue(name) { Origin = secret.Origin };
    }

    private static MapValue Walk(MapValue map, string? prefix, Change change) =>
        map.Select(entry =>
        {
            var key = prefix is null ? null : AgentKeys.Instance.Find(prefix, entry.Key);
            var isSecret = (key?.IsSecret ?? SecretNames.IsName(entry.Key)) && !IsPublicHeader(map, entry.Key);
            // Without a secret ID, the role ID alone logs in to Vault.
            isSecret |= entry.Key == "role_id" && map["secret_id"] is null;
            var inner = key is null ? null : AgentKeys.PrefixOf(key);
            if (inner is not null && AgentKeys.Instance.GetChildren(inner).IsEmpty)
                inner = null;
            return Replace(entry.Value, isSecret, NameOf(prefix ?? "", entry.Key), inner, change);
        });

    /// <summary>Whether the header isn't secret, such as Host or Accept.</summary>
    private static bool IsPublicHeader(MapValue map, string key) =>
        key == "value"
        && map.Text("name") is { } header
        && !header.Contains("auth", StringComparison.OrdinalIgnoreCase)
        && !header.Contains("cookie", StringComparison.OrdinalIgnoreCase)
        && !SecretNames.IsName(header.Replace('-', '_').ToLowerInvariant());

    private static bool IsMySqlPassword(ListValue command, Value argument) =>
        argument is ScalarValue { Text: ['-', 'p', _, ..] }
        && command.Items[0] is ScalarValue program
        && Path.GetFileName(program.Text) is "mysql" or "mysqladmin" or "mariadb";

    private static Value Replace(Value value, bool isSecret, string name, string? inner, Change change)
    {
        switch (value)
        {
            case ScalarValue { Kind: ScalarKind.String, Text.Length: > 0 } scalar
                when isSecret || SecretNames.ContainsSecret(scalar.Text):
                return change(name, scalar);
            case MapValue map when isSecret && inner is null:
                return map.Select(e => Replace(e.Value, true, name, null, change));
            case MapValue map:
                return Walk(map, inner, change);
            case ListValue list:
                var items = ImmutableArray.CreateBuilder<Value>(list.Items.Length);
                var isNext = false;
                foreach (var item in list.Items)
                {
                    items.Add(Replace(item, isSecret || isNext || IsMySqlPassword(list, item), name, inner, change));
                    isNext = item is ScalarValue argument && SecretNames.IsFlag(argument.Text);
                }

                return items.SequenceEqual(list.Items) ? list : list.With(items.DrainToImmutable());
            default:
                return value;
        }
    }

    /// <summary>
    /// The usual name, such as <c>gossip_key</c> or <c>agent_token</c>, in letters that a variable can have.
    /// </summary>
    private static string NameOf(string prefix, string key)
    {
        if (key == "encrypt")
            return "gossip_key";
        var name = string.Concat(key.ToLowerInvariant().Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_')).Trim('_');
        if (name.Length is 0 or > 40 || char.IsAsciiDigit(name[0]))
            name = "imported";
        if (prefix.EndsWith("tokens.", StringComparison.Ordinal))
            return name.EndsWith("token", StringComparison.Ordinal) ? name : name + "_token";
        if (key == "token")
            return prefix == "service." ? "service_token" : "token";
        return SecretNames.IsName(name) ? name : name + "_secret";
    }
}
