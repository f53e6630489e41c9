using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Consul;

/// <summary>One rule of an ACL policy. See "ACL rules" in Consul's documentation.</summary>
/// <param name="Resource">Such as <c>service</c>, <c>key_prefix</c> or <c>operator</c>.</param>
/// <param name="Label">Null for a resource without names, such as <c>operator</c>.</param>
/// <param name="Access"><c>deny</c>, <c>read</c>, <c>list</c> or <c>write</c>.</param>
/// <param name="Intentions">Only for services. Null if it follows from <paramref name="Access"/>.</param>
public sealed record AclRule(string Resource, string? Label, string Access, string? Intentions, SourceSpan Span)
{
    private const string Prefix = "_prefix";

    /// <summary>The rules in a namespace or partition, whose own access can be empty. Null for other rules.</summary>
    public IReadOnlyList<AclRule>? Inner { get; init; }

    public bool IsPrefix => Resource.EndsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The resource without <c>_prefix</c>.</summary>
    public string Kind => IsPrefix ? Resource[..^Prefix.Length] : Resource;

    /// <summary>The resource with its label, such as <c>service "web"</c>.</summary>
    public string Subject => Label is null ? Resource : $"{Resource} {HclWriter.Quote(Label)}";

    /// <summary>Writes the rule as HCL, with a line feed at the end.</summary>
    public string ToHcl()
    {
        if (Inner is not null)
        {
            var own = Access == "" ? "" : $"policy = \"{Access}\"\n";
            var lines = (own + string.Concat(Inner.Select(rule => rule.ToHcl()))).Split('\n').SkipLast(1);
            return $"{Subject} {{\n{string.Concat(lines.Select(line => $"  {line}\n"))}}}\n";
        }

        if (Label is null)
            return $"{Resource} = \"{Access}\"\n";
        if (Intentions is null)
            return $"{Subject} {{\n  policy = \"{Access}\"\n}}\n";
        return $"{Subject} {{\n  policy     = \"{Access}\"\n  intentions = \"{Intentions}\"\n}}\n";
    }
}

/// <summary>
/// Reads ACL rules, and reports each word that it doesn't know. Consul itself ignores unknown words, and accepts values
/// that grant nothing (tried with 1.7.3 and 1.21.4). The bundle gets the parsed rules and not the original text, so
/// Consul sees exactly the rules that were checked.
/// </summary>
public sealed class AclRuleReader
{
    public const string Rule = "invalid-acl-rule";

    private static readonly ImmutableArray<string> Unlabeled = ["acl", "keyring", "mesh", "operator", "peering"];

    private readonly List<AclRule> _rules = [];
    private readonly FindingBag _findings;
    private readonly bool _isYaml;
    private readonly string[] _scopes;

    /// <param name="scopes">The blocks of Consul Enterprise that can contain rules, the outermost first.</param>
    private AclRuleReader(FindingBag findings, bool isYaml, params string[] scopes)
    {
        _scopes = scopes;
        _findings = findings;
        _isYaml = isYaml;
    }

    /// <summary>The resources whose rules have a label. Each also has a form with <c>_prefix</c>.</summary>
    public static ImmutableArray<string> Kinds { get; } =
    ["agent", "event", "key", "node", "query", "service", "session"];

    /// <summary>All resources of the community edition.</summary>
    public static IEnumerable<string> Resources => [.. Unlabeled, .. Kinds, .. Kinds.Select(k => k + "_prefix")];

    /// <summary>Whether the rules of a resource name what they are for.</summary>
    public static bool HasLabels(string resource) => !Unlabeled.Contains(resource);

    /// <summary>The access levels of a resource.</summary>
    public static string[] ListLevels(string resource) =>
        resource is "key" or "key_prefix" ? ["read", "list", "write", "deny"] : ["read", "write", "deny"];

    /// <summary>The keys in the body of a resource's rule. Each takes an access level.</summary>
    public static string[] ListAttributes(string resource) =>
        resource is "service" or "service_prefix" ? ["policy", "intentions"] : ["policy"];

    /// <summary>Reads <c>service: { web: write }</c>, or the same form as in a file.</summary>
    public static ImmutableArray<AclRule> ReadYaml(MapValue rules, FindingBag findings) =>
        new AclRuleReader(findings, isYaml: true).Read(rules);

    /// <summary>Reads HCL or JSON.</summary>
    /// <param name="isEnterprise">Whether rules can be in namespaces and partitions.</param>
    public static ImmutableArray<AclRule> ReadFile(SourceText source, FindingBag findings, bool isEnterprise = false)
    {
        var syntax = new FindingBag();
        var rules = ConfigText.Read(source, syntax, reportsRepeats: true);
        foreach (var finding in syntax.Findings)
            findings.Add(Rule, finding.Span, finding.Message, finding.Help);
        string[] scopes = isEnterprise ? ["partition", "namespace"] : [];
        return new AclRuleReader(findings, isYaml: false, scopes).Read(rules ?? MapValue.Empty);
    }

    /// <summary>Reports different rules for the same subject. The caller must remove identical rules first.</summary>
    internal static void ReportContradictions(IEnumerable<AclRule> rules, FindingBag findings)
    {
        foreach (var repeated in rules.GroupBy(r => r.Subject).SelectMany(equal => equal.Skip(1)))
            findings.Add(
                Rule,
                repeated.Span,
                $"The policy has two different rules for `{repeated.Subject.Truncate()}`.",
                "Remove one of them."
            );
    }

    private ImmutableArray<AclRule> Read(MapValue rules)
    {
        foreach (var (resource, span, value) in rules.Entries)
        {
            if (FindScope(resource) >= 0)
                ReadLabels(resource, value);
            else if (!Resources.Contains(resource))
                ReadUnknown(resource, span, value);
            else if (HasLabels(resource))
                ReadLabels(resource, value);
            else if (ReadAccess(value, resource) is { } access)
                _rules.Add(new AclRule(resource, null, access, null, span));
        }

        return [.. _rules];
    }

    /// <summary>The index of a namespace or partition block in <see cref="_scopes"/>. -1 for other resources.</summary>
    private int FindScope(string resource) => Array.FindIndex(_scopes, s => resource == s || resource == s + "_prefix");

    /// <summary>
    /// Reports an unknown resource. A newer Consul may know the resource, so its rules are kept if they are
    /// well-formed.
    /// </summary>
    private void ReadUnknown(string resource, SourceSpan span, Value value)
    {
        // A separate reader tries the rules, so that its findings don't reach the user.
        var reader = new AclRuleReader(new FindingBag(), _isYaml);
        if (value is not ScalarValue)
            reader.ReadLabels(resource, value);
        else if (reader.ReadAccess(value, resource) is { } access)
            reader._rules.Add(new AclRule(resource, null, access, null, span));
        var isWellFormed =
            reader._findings.Findings.Count == 0 && resource.All(c => char.IsAsciiLetterLower(c) || c == '_');
        _findings.Add(
            DescribeUnknown(resource, span, "resource", [.. Resources]) with
            {
                IsUnknownToConsul = isWellFormed,
            }
        );
        if (isWellFormed)
            _rules.AddRange(reader._rules);
    }

    /// <summary>Reads the rules of a resource with names, such as each <c>NAME</c> in <c>service "NAME"</c>.</summary>
    private void ReadLabels(string resource, Value labels)
    {
        foreach (var item in Items(labels))
        {
            // A `policy` at this level means that the name between the resource and its body is missing.
            if (item is not MapValue map || map.IsEmpty || map["policy"] is ScalarValue)
            {
                var example = resource + (_isYaml ? ": { NAME: read }" : " \"NAME\" { policy = \"read\" }");
                _findings.Add(Rule, item.Span, $"This `{resource}` rule has no name.", $"Write `{example}`.");
                continue;
            }

            foreach (var entry in map.Entries)
                foreach (var body in Items(entry.Value))
                    ReadBody(resource, entry with { Value = body });
        }
    }

    private void ReadBody(string resource, Entry entry)
    {
        var (label, span, value) = entry;
        var body = value as MapValue ?? MapValue.Empty;
        if (FindScope(resource) >= 0 && value is MapValue)
        {
            // A partition can contain namespaces, but a namespace can contain only plain rules.
            var reader = new AclRuleReader(_findings, _isYaml, _scopes[(FindScope(resource) + 1)..]);
            var inner = reader.Read(body.Without("policy"));
            var own = body["policy"] is { } level ? ReadAccess(level, resource) : null;
            _rules.Add(new AclRule(resource, label, own ?? "", null, span) { Inner = inner });
            return;
        }

        var attributes = ListAttributes(resource);
        foreach (var other in body.Entries.Where(e => !attributes.Contains(e.Key)))
            _findings.Add(DescribeUnknown(other.Key, other.KeySpan, "attribute", attributes));
        var intentions = body["intentions"] is { } written ? ReadAccess(written, resource) : null;
        // In YAML, `web: write` is short for `web: { policy: write }`.
        var isShortForm = _isYaml && value is ScalarValue;
        var policy = isShortForm ? value : body["policy"];
        if (policy is null)
            _findings.Add(Rule, span, $"This `{resource}` rule has no `policy`.", "Set it to read, write or deny.");
        else if (label.Contains("${", StringComparison.Ordinal))
            _findings.Add(Rule, span, "Consul doesn't replace placeholders in rules.", "Write the name itself.");
        else if (ReadAccess(policy, resource) is { } access)
            _rules.Add(new AclRule(resource, label, access, intentions, span));
    }

    private string? ReadAccess(Value value, string resource)
    {
        var allowed = ListLevels(resource);
        if (value is ScalarValue { Text: var text } && allowed.Contains(text))
            return text;
        _findings.Add(
            Rule,
            value.Span,
            $"This is not an access level of `{resource}`.",
            $"Use one of these words, in lower case: {string.Join(", ", allowed)}."
        );
        return null;
    }

    private static Finding DescribeUnknown(string word, SourceSpan span, string kind, string[] known) =>
        new(
            Rule,
            Severity.Error,
            span,
            $"Consul ignores the unknown {kind} `{word.Truncate()}`, so it grants nothing.",
            Suggest(word, known)
        );

    /// <summary>Compares the words without <c>_prefix</c>, which would make unrelated resources look alike.</summary>
    private static string Suggest(string word, string[] known)
    {
        if (word.Split("_prefix") is not [var stem, ""])
            return Suggestion.DescribeChoices(word, known);
        return Suggestion.For(stem, known) switch
        {
            null => $"Use one of {string.Join(", ", known)}.",
            var kind when Kinds.Contains(kind) => $"Did you mean {kind}_prefix?",
            var other => $"Did you mean {other}? It has no names, and takes only an access level.",
        };
    }

    /// <summary>The items of a list, or a single value. The parser turns repeated blocks into a list.</summary>
    private static ImmutableArray<Value> Items(Value value) => value is ListValue list ? list.Items : [value];
}
