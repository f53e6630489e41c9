using System.Buffers;
using System.Net;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Finds all places in an inventory that can contain a secret: below <c>secrets</c>, and at each key that is secret in
/// Consul or has a similar name, even if it is misplaced. Reports and messages hide these texts.
/// </summary>
public sealed class SecretFinder
{
    /// <summary>Shorter texts aren't hidden in messages.</summary>
    private const int MinSecretLength = 4;

    /// <summary>A message can truncate a secret, so this many characters of its start are hidden too.</summary>
    private const int PrefixLength = 40;

    /// <summary>A longer variable name with upper and lower case is probably a token.</summary>
    private const int LongestPlainName = 16;

    /// <summary>
    /// Keys that always contain a secret. Others, such as <c>agent</c> and <c>default</c>, only do so if their value is
    /// a scalar.
    /// </summary>
    private static readonly ImmutableArray<string> AlwaysSecretKeys =
    [
        "encrypt",
        "token",
        "tokens",
        "secret_id",
        "intro_token",
        "client_secret",
        "password",
        "private_key",
    ];

    private static readonly HashSet<string> Names = AgentKeys
        .Instance.With("secret")
        .Select(k => k.Name)
        .Concat(AlwaysSecretKeys)
        .ToHashSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Secret keys whose names also have another meaning. For example, <c>dns</c> is a token, a port and an address.
    /// </summary>
    private static readonly Lazy<HashSet<string>> AmbiguousNames = new(() =>
        AgentKeys
            .Instance.All.Where(k => Names.Contains(k.Name) && !k.IsSecret)
            .Select(k => k.Name)
            .ToHashSet(StringComparer.OrdinalIgnoreCase)
    );

    private readonly HashSet<SourceSpan> _spans = [];
    private readonly HashSet<string> _texts = [];
    private readonly HashSet<string> _defined = [];
    private readonly Dictionary<string, bool> _isSecretByKey = [];
    private readonly Dictionary<string, bool> _suggestsSecretByKey = [];
    private SearchValues<string>? _search;

    public IReadOnlySet<SourceSpan> Spans => _spans;

    public static SecretFinder Find(YamlMapping root)
    {
        var secrets = new SecretFinder();
        if (root["secrets"] is YamlMapping definitions)
            foreach (var definition in definitions.Entries)
                secrets._defined.Add(definition.Key.Text);
        foreach (var entry in root.Written)
            if (entry.Key.Text == "secrets")
                secrets.AddDefinitions(entry.Value);
            else if (entry.Key.Text == "lint")
                continue; // Its keys are names of rules, such as plaintext-secret, and no secrets.
            else
                secrets.Walk(entry, "");
        return secrets;
    }

    /// <summary>Hides a secret that has no telling name or form in the lines that reports quote.</summary>
    public void Add(SourceSpan secret) => _spans.Add(secret);

    /// <summary>Hides a secret in all messages, wherever it is written.</summary>
    public void AddText(string secret)
    {
        if (secret.Length < MinSecretLength || secret is "null" or "true" or "false")
            return;
        _texts.Add(secret);
        // Messages contain only one line of the text.
        foreach (var line in secret.Split('\n'))
            if (line.Trim() is { Length: > MinSecretLength } text)
                _texts.Add(text);
        if (secret.Length > PrefixLength)
            _texts.Add(secret[..TruncatedText.Border(secret, PrefixLength)]);
    }

    /// <summary>Replaces all secrets in the text.</summary>
    public string Hide(string text)
    {
        if (_texts.Count == 0)
            return text;
        // Most messages contain no secret, and there can be thousands of both.
        _search ??= SearchValues.Create([.. _texts], StringComparison.Ordinal);
        if (!text.AsSpan().ContainsAny(_search))
            return text;
        foreach (var secret in _texts)
            if (text.Contains(secret, StringComparison.Ordinal))
                text = text.Replace(secret, "***", StringComparison.Ordinal);
        return text;
    }

    /// <summary>Whether the position or the text can contain a secret.</summary>
    public bool MayContainSecret(SourceSpan place, string text) => _spans.Contains(place) || Hide(text) != text;

    private void AddDefinitions(YamlNode node)
    {
        if (node is not YamlMapping definitions)
        {
            AddAll(node);
            return;
        }

        foreach (var definition in definitions.Written)
        {
            if (definition.Value is not YamlMapping sources)
            {
                AddAll(definition.Value);
                continue;
            }

            foreach (var source in sources.Written)
                if (source is { Key.Text: "command", Value: YamlSequence command })
                    WalkItems(command);
                else if (source.Value is not YamlScalar text || !IsSource(source.Key.Text, text.Text))
                    AddAll(source.Value);
        }
    }

    /// <summary>
    /// Whether the text is the source of a secret, such as a variable's name or a path, and not the secret.
    /// </summary>
    private static bool IsSource(string key, string text) =>
        key switch
        {
            "env" => LooksLikeVariableName(text),
            "file" => LooksLikePath(text),
            _ => false,
        };

    /// <summary>A key in Base64 can have slashes, and a token can have dots, but neither ends like a file.</summary>
    private static bool LooksLikePath(string text)
    {
        if (text.AsSpan().ContainsAny('+', '=', ' '))
            return false;
        var hasExtension = Path.GetExtension(text) is ".key" or ".token" or ".txt" or ".pem" or ".secret" or ".hclic";
        return hasExtension || text is ['/', ..] or ['.' or '~', '/', ..] or ['.', '.', '/', ..];
    }

    /// <summary>A long word in mixed case is more likely a random secret.</summary>
    private static bool LooksLikeVariableName(string text)
    {
        if (!text.All(c => char.IsAsciiLetterOrDigit(c) || c == '_'))
            return false;
        var hasMixedCase = text.Any(char.IsAsciiLetterLower) && text.Any(char.IsAsciiLetterUpper);
        return text.Length <= LongestPlainName || !hasMixedCase;
    }

    /// <param name="parent">The key of the node.</param>
    /// <param name="isDocument">Whether the node is below a key whose texts are documents.</param>
    private void Walk(YamlNode node, string parent, bool isDocument = false)
    {
        isDocument |= parent is "kv" or "text";
        if (node is YamlScalar scalar && !isDocument && SecretSearch.MayContain(scalar.Text))
            AddAll(scalar);
        else if (node is YamlSequence sequence)
            WalkItems(sequence);
        else if (node is YamlMapping mapping)
            foreach (var entry in mapping.Written)
                Walk(entry, parent, isDocument);
        if (parent is "kv" or "text")
            AddSecretsOfDocuments(node);
    }

    /// <summary>A key's value can be a document. Only its secrets are hidden, so a plan shows the rest.</summary>
    private void AddSecretsOfDocuments(YamlNode node)
    {
        if (node is YamlMapping mapping)
            foreach (var entry in mapping.Written)
                AddSecretsOfDocuments(entry.Value);
        if (node is not YamlScalar { Span: var span } document)
            return;
        // A finding shows only the first line of a value, so only secrets in that line need a position.
        var line = span.Source!.Line(span.Line);
        foreach (var secret in SecretSearch.Find(document.Text, Doubt.IsSecret))
        {
            // A match without a name can be only the first line of a private key.
            if (secret is { Name.Length: > 0, Text.Length: >= MinSecretLength })
                _texts.Add(secret.Text);
            var start = line.IndexOf(secret.Text, StringComparison.Ordinal);
            if (start >= 0)
                _spans.Add(span with { Column = start + 1, Length = line.Length - start });
        }
    }

    private void WalkItems(YamlSequence sequence)
    {
        var isSecret = SecretArguments.Find(sequence.Items.Select(i => (i as YamlScalar)?.Text), Doubt.IsSecret);
        foreach (var (index, item) in sequence.Items.Index())
            if (isSecret[index])
                AddAll(item);
            else
                Walk(item, "");
    }

    private void Walk(YamlEntry entry, string parent, bool isDocument = false)
    {
        // Skip references to secrets. Also skip ACL objects: they contain no secrets, even if the author has given one
        // a name such as deploy-token.
        if (IsReference(entry.Value) || (parent == "acl" && entry.Key.Text is "api_tokens" or "policies" or "roles"))
            return;
        // The path of a file with a header's value is no secret.
        if (parent == "http_headers" && entry.Value is YamlMapping { Entries: [{ Key.Text: "files" }] })
            return;
        if (IsGossipBlock(entry))
            AddKey((YamlMapping)entry.Value);
        if (HoldsOnlySecrets(parent, entry))
            AddAll(entry.Value);
        else
            Walk(entry.Value, entry.Key.Text, isDocument);
    }

    private bool HoldsOnlySecrets(string parent, YamlEntry entry)
    {
        if (IsSecretKey(entry.Key.Text) && !IsAuthorizationBlock(entry))
            return true;
        if (IsScrapeCredential(parent, entry))
            return true;
        var key = entry.Key.Text;
        if (entry.Value is not YamlScalar { Text: var text })
            return false;
        return IsSecret(parent, key, text)
            || (_suggestsSecretByKey.GetOrAdd(key, SecretNames.SuggestsSecret) && SecretSettings.IsSecret(key, text));
    }

    /// <summary>Prometheus's keys for inline credentials, whose names alone don't tell.</summary>
    private static bool IsScrapeCredential(string parent, YamlEntry entry) =>
        (parent, entry.Key.Text) is ("authorization", "credentials") or ("tls_config", "key")
        || entry is { Key.Text: "secrets", Value: YamlSequence };

    private static bool IsSecret(string parent, string key, string text)
    {
        if (!Names.Contains(key))
            return false;
        if (!AmbiguousNames.Value.Contains(key))
            return true;
        var isHarmless = text is "true" or "false" || IsListener(text) || IsListenerAddress(parent, text);
        return !isHarmless;
    }

    /// <summary>
    /// Whether the text is a placeholder for an address or a port. Elsewhere, a placeholder can stand for a secret.
    /// </summary>
    private static bool IsListenerAddress(string parent, string text) =>
        parent is "addresses" or "ports" && text.Contains("${", StringComparison.Ordinal);

    /// <summary>Whether the entry is <c>gossip</c>, the only block whose <c>key</c> is a secret.</summary>
    private static bool IsGossipBlock(YamlEntry entry) => entry is { Key.Text: "gossip", Value: YamlMapping };

    private void AddKey(YamlMapping gossip)
    {
        foreach (var entry in gossip.Written)
            if (entry.Key.Text == "key" && !IsReference(entry.Value))
                AddAll(entry.Value);
    }

    /// <summary><c>auto_config.authorization</c> is a block of settings. A header with this name is secret.</summary>
    private static bool IsAuthorizationBlock(YamlEntry entry) =>
        entry is { Key.Text: "authorization", Value: YamlMapping };

    /// <summary>Whether the text is a port, a list of addresses and sockets, or a template.</summary>
    private static bool IsListener(string text) =>
        text.Contains("{{", StringComparison.Ordinal)
        || (text.Length < 6 && text.All(c => char.IsAsciiDigit(c) || c == '-'))
        || text.Split(' ', StringSplitOptions.RemoveEmptyEntries).All(IsSocketOrAddress);

    private static bool IsSocketOrAddress(string part) =>
        part.StartsWith("unix://", StringComparison.Ordinal)
        || IsDotted(part)
        || (part.AsSpan().ContainsAny('.', ':') && IPAddress.TryParse(part, out _));

    /// <summary>Whether the text looks like an IPv4 address, even a mistyped one.</summary>
    private static bool IsDotted(string part) =>
        part.Split('.') is { Length: 4 } numbers
        && Array.TrueForAll(numbers, n => n.Length is > 0 and <= 3 && n.All(char.IsAsciiDigit));

    /// <summary>
    /// Whether it is <c>{ secret: name }</c> with a defined secret or a plausible name. Otherwise, the name can be the
    /// secret itself.
    /// </summary>
    private bool IsReference(YamlNode node) =>
        node is YamlMapping { Entries: [{ Key.Text: "secret", Value: YamlScalar name }] }
        && (_defined.Contains(name.Text) || LooksLikeName(name.Text));

    private static bool LooksLikeName(string text) =>
        text.Length <= 32 && text.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '_' or '-');

    /// <summary>Caches results, because all hosts have the same few keys.</summary>
    private bool IsSecretKey(string key) => _isSecretByKey.GetOrAdd(key, ResemblesSecretKey);

    private static bool ResemblesSecretKey(string key) =>
        AlwaysSecretKeys.Contains(key, StringComparer.OrdinalIgnoreCase)
        || SecretNames.IsName(key)
        || (key.Length is > 4 and < 20 && Suggestion.For(key, AlwaysSecretKeys) is not null);

    private void AddAll(YamlNode node)
    {
        switch (node)
        {
            case YamlScalar { Text.Length: > 0 } scalar when scalar.Text is not ("null" or "~" or "true" or "false"):
                _spans.Add(scalar.Span);
                AddText(scalar.Text);
                break;
            case YamlSequence sequence:
                foreach (var item in sequence.Items)
                    AddAll(item);
                break;
            case YamlMapping mapping when !IsReference(mapping):
                foreach (var entry in mapping.Written.Where(entry => !IsListOfAclNames(entry)))
                    AddAll(entry.Value);
                break;
        }
    }

    /// <summary>Someone who defines a token in the wrong place lists its policies, whose names are no secret.</summary>
    private static bool IsListOfAclNames(YamlEntry entry) =>
        entry is { Key.Text: "policies" or "roles", Value: YamlSequence };
}
