namespace ConsulGen.Regenerate;

/// <summary>
/// Adds the kinds, keys and words that <c>lint</c> knows to the schema, from the same tables. They are in <c>allOf</c>
/// and <c>$defs</c>, which only editors read. They accept what any release of Consul accepts.
/// </summary>
internal sealed class EditorSchemaGenerator(JsonObject schema)
{
    private readonly JsonObject _definitions = schema["definitions"]!.AsObject();
    private readonly JsonObject _parts = [];

    public void Add()
    {
        AddAgentKeys(_definitions["agent"]!, "");
        AddAgentKeys(_definitions["service"]!, "service.");
        AddAgentKeys(_definitions["check"]!, "check.");
        MarkDeprecatedKeys();

        _parts["entry"] = DescribeEntries();
        Extend(Key(schema, "config_entries")["items"]!, Reference("entry"));
        Extend(Key(_definitions["datacenter"]!, "config_entries")["items"]!, Reference("entry"));
        Extend(Key(_definitions["agent"]!, "config_entries", "bootstrap"), new() { ["items"] = Reference("entry") });

        Extend(Key(_definitions["acl"]!, "policies")["additionalProperties"]!, DescribePolicy());
        AddDirectives();
        AddPresets();

        var rules = RuleCatalog.All.Values.Where(rule => rule.IsConfigurable);
        _parts["rules"] = Mapping(rules.Select(rule => (rule.Name, Described(rule.Title + "."))));
        Extend(Key(_definitions["lint"]!, "ignore"), Reference("rules"));
        Extend(Key(_definitions["lint"]!, "severity"), Reference("rules"));
        schema["$defs"] = _parts;
    }

    private void AddAgentKeys(JsonNode parent, string prefix)
    {
        foreach (var key in AgentKeys.Instance.GetChildren(prefix).Where(key => !key.IsInternal))
        {
            var property = Key(parent, key.Name);
            if (key.Deprecated is not null || key.Removed is not null)
                Inline(property)["doNotSuggest"] = true;
            if (key.Type == "int" && (prefix == "ports." || key.Name.EndsWith("port", StringComparison.Ordinal)))
                Extend(Inline(property), new JsonObject { ["maximum"] = 65535 });
            if (FindWords(key) is { } words)
                Extend(Inline(property), Words([.. words.All], ignoresCase: key.Path == "log_level"));
            var block = property["items"] ?? (key.Type == "object" ? property : property["additionalProperties"]);
            if (block is JsonObject inner && inner["properties"] is not null)
                AddAgentKeys(inner, key.ChildPrefix!);
        }
    }

    /// <summary>Marks an old key on each level, unless the file's <c>consul.version</c> lacks the new one.</summary>
    private void MarkDeprecatedKeys()
    {
        var byRelease = AgentKeys
            .Instance.All.Where(key => !key.IsInternal && (key.Deprecated ?? key.Removed) is not null)
            .Where(key => key.Names[0] is not ("service" or "check") && !key.Path.AsSpan().ContainsAny('[', '*'))
            .GroupBy(key => ReleaseLine.Find((key.Deprecated ?? key.Removed)!.Value) ?? ReleaseLine.All[0]);
        foreach (var keys in byRelease)
        {
            var name = $"deprecated-in-{keys.Key}";
            // With patterns instead of properties, the editor offers none of these keys.
            _parts[name] = Patterns(
                ("agent", DescribeDeprecations([.. keys], depth: 0)),
                ("servers|clients", Reference(name)),
                ("datacenters|groups|hosts|traits", new JsonObject { ["additionalProperties"] = Reference(name) })
            );
            var older = ReleaseLine.All.TakeWhile(line => line != keys.Key).Select(line => Regex.Escape($"{line}"));
            var version = new JsonObject { ["type"] = "string", ["pattern"] = $@"^({string.Join('|', older)})\." };
            var isOlder = Require("consul", Require("version", version));
            Extend(schema, new JsonObject { ["if"] = isOlder, ["else"] = Reference(name) });
        }
    }

    private static JsonObject DescribeDeprecations(List<AgentKey> keys, int depth)
    {
        if (keys.Find(key => key.Names.Length == depth) is { } whole)
            return new JsonObject { ["deprecationMessage"] = DescribeDeprecation(whole) };
        var children = keys.GroupBy(key => Regex.Escape(key.Names[depth]));
        return Patterns(children.Select(child => (child.Key, DescribeDeprecations([.. child], depth + 1))));
    }

    private static string DescribeDeprecation(AgentKey key)
    {
        var state = key.Removed is { } removed
            ? $"Consul {removed} has removed this key."
            : $"This key is deprecated since Consul {key.Deprecated}.";
        return key.Replacements.IsEmpty ? state : $"{state} Use {key.Replacements[^1].Key}.";
    }

    private static AllowedValues? FindWords(AgentKey key) =>
        key.Path switch
        {
            "log_level" => AllowedValues.LogLevels,
            "connect.ca_provider" => AllowedValues.CaProviders,
            _ => null,
        };

    /// <summary>The kind of an entry selects its keys.</summary>
    private JsonObject DescribeEntries()
    {
        var kinds = AllowedValues.ConfigEntryKinds.All.ToList();
        var byKind = new JsonArray();
        foreach (var kind in kinds.Where(kind => EntryKeys.Instance.GetChildren(kind + ".").Any()))
        {
            _parts[kind] = DescribeEntryBlock(kind + ".");
            foreach (var spelling in (string[])["kind", "Kind"])
                byKind.Add(When(spelling, kind, Reference(kind)));
        }

        var entry = Mapping([("kind", Words(kinds))]);
        byKind.Add(Patterns(("Kind|KIND", Words(kinds))));
        entry["allOf"] = byKind;
        return entry;
    }

    /// <summary>Offers each key as the table spells it, and accepts Consul's other spellings.</summary>
    private JsonObject DescribeEntryBlock(string prefix)
    {
        var keys = EntryKeys.Instance.GetChildren(prefix).ToList();
        var block = Mapping(keys.Select(key => (key.Name, DescribeEntryValue(key))));
        var spellings = new JsonObject();
        foreach (var key in keys.Where(key => key.ChildPrefix is not null))
            spellings[$"^(?!{key.Name}$){MatchSpellings(key.Name)}$"] = DescribeEntryValue(key);
        // The table lacks the kind of some entries, and the namespace and partition of Consul Enterprise.
        string[] unlisted = ["kind", "namespace", "partition"];
        var others = keys.Where(key => key.ChildPrefix is null).Select(key => key.Name).Union(unlisted);
        // Strict validators reject a pattern that also matches a property.
        var offered = string.Join('|', keys.Select(key => key.Name));
        spellings[$"^(?!({offered})$)({string.Join('|', others.Select(MatchSpellings))})$"] = new JsonObject();
        block["patternProperties"] = spellings;
        block["additionalProperties"] = false;
        return block;
    }

    private JsonObject DescribeEntryValue(EntryKey key)
    {
        if (key.Type == "bool")
            return new JsonObject { ["examples"] = new JsonArray(true, false) };
        if (key.ChildPrefix is not { } prefix || !EntryKeys.Instance.GetChildren(prefix).Any())
            return [];
        var name = key.Path.Replace("[]", "", StringComparison.Ordinal).Replace(".*", "", StringComparison.Ordinal);
        if (!_parts.ContainsKey(name))
            _parts[name] = DescribeEntryBlock(prefix);
        return key.Type switch
        {
            "object" => Reference(name),
            "list<object>" => new JsonObject { ["items"] = Reference(name) },
            _ => new JsonObject { ["additionalProperties"] = Reference(name) },
        };
    }

    private static JsonObject DescribePolicy()
    {
        var rules = AclRuleReader.Resources.Select(resource => (resource, DescribeRules(resource)));
        var policy = Mapping([.. rules, ("description", []), ("file", [])]);
        policy["additionalProperties"] = false;
        return policy;
    }

    /// <summary>A rule with a label is an access level, or a mapping of attributes.</summary>
    private static JsonObject DescribeRules(string resource)
    {
        var levels = AclRuleReader.ListLevels(resource);
        if (!AclRuleReader.HasLabels(resource))
            return Words(levels);
        var rule = Words(levels);
        rule["properties"] = Properties(AclRuleReader.ListAttributes(resource).Select(name => (name, Words(levels))));
        rule["additionalProperties"] = false;
        return new JsonObject
        {
            ["description"] = $"Access levels by name, such as `{{ web: {levels[0]} }}`.",
            ["type"] = new JsonArray("object", "array", "null"),
            ["additionalProperties"] = rule,
        };
    }

    private void AddDirectives()
    {
        var sections = DirectiveTable.Systemd.All.GroupBy(directive => directive.Section).ToList();
        Extend(_definitions["systemd"]!, Mapping(sections.Select(section => (section.Key, DescribeSection(section)))));
        // The inventory's own key `environment` replaces that option.
        var options = DirectiveTable.Supervisor.All.Where(option => option.Name != "environment");
        Extend(_definitions["supervisor"]!, Mapping(options.Select(option => (option.Name, Describe(option.Type)))));

        static JsonObject DescribeSection(IGrouping<string, Directive> section)
        {
            string[] owners = ["Group", "SupplementaryGroups", "User"];
            var offered = section.Where(directive => directive.Type.IsChecked || owners.Contains(directive.Name));
            var block = Mapping(offered.Select(directive => (directive.Name, Describe(directive.Type))));
            block["description"] = $"Directives of the section [{section.Key}].";
            return block;
        }

        static JsonObject Describe(DirectiveType type)
        {
            if (!type.IsChecked)
                return [];
            var value = type.IsChoice ? Words(type.Words) : [];
            value["description"] = $"Write {type.Expected}.";
            // Editors would quote the texts "true" and "false".
            var examples = type.Words.Select(word => bool.TryParse(word, out var flag) ? (JsonNode)flag : word);
            if (!type.IsChoice && type.Words.Count > 0)
                value["examples"] = new JsonArray([.. examples]);
            return value;
        }
    }

    /// <summary>An app has the preset that it names, or the one with its own name.</summary>
    private void AddPresets()
    {
        var presets = AppPreset.All.Values.OrderBy(preset => preset.Name, StringComparer.Ordinal).ToList();
        var app = _definitions["apps"]!["additionalProperties"]!;
        Extend(Key(app, "preset"), Words([.. presets.Select(preset => preset.Name)]));
        foreach (var preset in presets)
            Extend(app, When("preset", preset.Name, DescribeOptions(preset)));
        var named = presets.Where(preset => preset != AppPreset.Generic);
        Extend(_definitions["apps"]!, Mapping(named.Select(preset => (preset.Name, DescribeOptions(preset)))));
    }

    private static JsonObject DescribeOptions(AppPreset preset) =>
        Mapping(
            from option in preset.Options.Entries
            let expected = (option.Value as MapValue)?.Text("expected")
            select (option.Key, expected is null ? [] : Described($"For {preset.Name}: {expected}."))
        );

    /// <summary>Offers the words, and marks each other text that isn't empty or a placeholder.</summary>
    private static JsonObject Words(IReadOnlyList<string> words, bool ignoresCase = false)
    {
        var spellings = ignoresCase ? string.Join('|', words.Select(MatchAnyCase)) : "";
        // A pattern accepts all values that are no text, such as null.
        var others = new JsonObject
        {
            ["pattern"] = $@"^({spellings})?$|\$\{{",
            ["patternErrorMessage"] = $"Expected one of {string.Join(", ", words)}.",
        };
        return new() { ["anyOf"] = new JsonArray(others, new JsonObject { ["enum"] = new JsonArray([.. words]) }) };
    }

    /// <summary>The patterns of JSON Schema have no flag that ignores the case.</summary>
    private static string MatchAnyCase(string word) =>
        string.Concat(word.ToUpperInvariant().Zip(word.ToLowerInvariant(), (upper, lower) => $"[{upper}{lower}]"));

    /// <inheritdoc cref="EntryKeys.IsSpelling"/>
    private static string MatchSpellings(string key) =>
        string.Join("_?", JsonNamingPolicy.SnakeCaseLower.ConvertName(key).Split('_').Select(MatchAnyCase));

    /// <summary>Replaces a reference by its definition, because draft 7 ignores keywords beside it.</summary>
    private JsonNode Inline(JsonNode property)
    {
        var keywords = property.AsObject();
        if (!keywords.Remove("$ref", out var reference))
            return property;
        keywords["x-copy-of"] = reference;
        foreach (var (keyword, value) in _definitions[$"{reference}".Split('/')[^1]]!.AsObject())
            keywords.TryAdd(keyword, value?.DeepClone());
        return property;
    }

    private static void Extend(JsonNode target, JsonObject part) =>
        (target["allOf"] ??= new JsonArray()).AsArray().Add(part);

    private static JsonNode Key(JsonNode parent, params string[] path) =>
        path.Aggregate(parent, (node, key) => node["properties"]![key]!);

    private static JsonObject Mapping(IEnumerable<(string Key, JsonObject Schema)> keys) =>
        new() { ["properties"] = Properties(keys) };

    private static JsonObject Patterns(params IEnumerable<(string Pattern, JsonObject Schema)> keys) =>
        new() { ["patternProperties"] = Properties(keys.Select(key => ($"^({key.Pattern})$", key.Schema))) };

    private static JsonObject Require(string key, JsonObject value) =>
        new() { ["properties"] = new JsonObject { [key] = value }, ["required"] = new JsonArray(key) };

    private static JsonObject When(string key, string word, JsonObject then) =>
        new() { ["if"] = Require(key, new JsonObject { ["const"] = word }), ["then"] = then };

    private static JsonObject Properties(IEnumerable<(string Key, JsonObject Schema)> keys) =>
        new(keys.Select(key => KeyValuePair.Create(key.Key, (JsonNode?)key.Schema)));

    private static JsonObject Described(string description) => new() { ["description"] = description };

    private static JsonObject Reference(string part) => new() { ["$ref"] = "#/$defs/" + part };
}
