using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>
/// Replaces secrets with references: values of secret keys, and texts that look like secrets. It reads all agents
/// first, because agents' own tokens become one reference.
/// </summary>
internal sealed class SecretReferences(FindingBag findings)
{
    /// <summary>Without a source in the inventory, each host has its own value of this secret.</summary>
    private const string AgentToken = "agent_token";

    /// <summary>If a token has several purposes, it is named after the first of these.</summary>
    private static readonly string[] MainTokens =
        ["initial_management_token", "master_token", "acl_master_token", AgentToken, "acl_agent_token"];

    /// <summary>The different values of each name, numbered from 1.</summary>
    private readonly Dictionary<string, Dictionary<string, int>> _texts = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (string Kind, string Source)> _sources = new(StringComparer.Ordinal);

    /// <summary>The secrets themselves, to keep them out of everything that is printed.</summary>
    public HashSet<string> Texts { get; } = new(StringComparer.Ordinal);

    /// <summary>What each reference has replaced, unless that was only the name of a variable.</summary>
    public Dictionary<SecretValue, string> Values { get; } = [];

    private delegate Value Change(string name, ScalarValue secret);

    /// <summary>The inventory's block <c>secrets</c>.</summary>
    public MapValue Sources =>
        MapValue.InOrder(
            _sources.Select(s => (s.Key, (Value)MapValue.InOrder((s.Value.Kind, ScalarValue.From(s.Value.Source)))))
        );

    /// <summary>Adds an existing reference. Its path can contain the host's name.</summary>
    public void AddSource(string name, string kind, string source, string host)
    {
        if (_sources.TryGetValue(name, out var known) && known.Source != source)
            source = source.Replace(host, "${node_name}", StringComparison.Ordinal);
        _sources[name] = (kind, source);
    }

    /// <summary>Notes the secrets of a map, for <see cref="ReplaceIn"/>.</summary>
    public void Collect(MapValue map, string prefix) => Walk(map, prefix, Remember);

    /// <summary>Replaces the secrets in a map that was read before.</summary>
    public MapValue ReplaceIn(MapValue map, string prefix) => Walk(map, prefix, CreateReference);

    private ScalarValue Remember(string name, ScalarValue secret)
    {
        Texts.Add(secret.Text);
        if (!_texts.TryGetValue(name, out var texts))
            _texts[name] = texts = new(StringComparer.Ordinal);
        texts.TryAdd(secret.Text, texts.Count + 1);
        return secret;
    }

    private SecretValue CreateReference(string name, ScalarValue secret)
    {
        if (name.EndsWith("token", StringComparison.Ordinal))
            name = MainTokens.FirstOrDefault(main => HasValue(main, secret.Text), name);
        var isPerHost = name == AgentToken && _texts[name].Count > 1;
        var number = isPerHost ? 1 : _texts[name][secret.Text];
        var fullName = number == 1 ? name : $"{name}_{number}";
        var reference = new SecretValue(fullName) { Origin = secret.Origin };
        var isEncrypted = secret.Text.StartsWith("$ANSIBLE_VAULT", StringComparison.Ordinal);
        // If the value is `$NAME`, a script fills it in. The reference then reads the same variable.
        var writtenVariable = isEncrypted ? null : ShellWords.VariableIn(secret.Text);
        var variable = writtenVariable ?? "CONSUL_" + fullName.ToUpperInvariant();
        if (!isPerHost)
            _sources[fullName] = ("env", variable);
        if (writtenVariable is null && !isEncrypted)
            Values[reference] = secret.Text;
        findings.Add(
            ImportRules.Secret,
            secret.Span,
            secret.Span.Exists
                ? $"This file contains a secret. The inventory refers to it as {fullName}."
                : $"The inventory needs the secret {fullName}.",
            Values.ContainsKey(reference) ? null : $"`consulgen secrets` reads it from the variable {variable}."
        );
        return reference;
    }

    private bool HasValue(string name, string text) => _texts.TryGetValue(name, out var all) && all.ContainsKey(text);

    private static MapValue Walk(MapValue map, string? prefix, Change change) =>
        map.Select(entry =>
        {
            var key = prefix is null ? null : AgentKeys.Instance.Find(prefix, entry.Key);
            var isSecret = (key?.IsSecret ?? SecretNames.IsName(entry.Key)) && !IsPublicHeader(map, entry.Key);
            // A Vault role ID is a secret if there is no secret ID, because it then logs in alone.
            isSecret |= entry.Key == "role_id" && map["secret_id"] is null;
            var inner = key?.ChildPrefix;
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

    private static Value Replace(Value value, bool isSecret, string name, string? inner, Change change)
    {
        switch (value)
        {
            case ScalarValue { Kind: ScalarKind.String, Text.Length: > 0 } scalar
                when isSecret || SecretSearch.MayContain(scalar.Text):
                return change(name, scalar);
            case MapValue map when isSecret && inner is null:
                return map.Select(e => Replace(e.Value, true, name, null, change));
            case MapValue map:
                return Walk(map, inner, change);
            case ListValue list:
                var arguments = SecretArguments.Find(list.Items.Select(i => (i as ScalarValue)?.Text), Doubt.IsSecret);
                return list.With([
                    .. list.Items.Select((item, i) => Replace(item, isSecret || arguments[i], name, inner, change)),
                ]);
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
