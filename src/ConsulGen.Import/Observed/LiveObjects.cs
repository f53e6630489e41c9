using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>Sends GET requests to Consul. An answer has neither a value nor a problem for the status 404.</summary>
/// <param name="paths">Below <c>/v1/</c>, with their queries.</param>
public delegate IReadOnlyList<Observation<JsonNode>> ApiReader(IReadOnlyList<string> paths);

/// <summary>An object of a running cluster, as an inventory has it.</summary>
/// <param name="Title">Such as "policy billing".</param>
/// <param name="Path">Its keys in the inventory. An entry has its title in place of an index.</param>
internal sealed record LiveObject(string Title, string[] Path, Value Body)
{
    /// <summary>The text of the file that <c>file</c> in its body names.</summary>
    public string? FileText { get; init; }
}

/// <summary>
/// Reads the policies, roles, auth methods, configuration entries, prepared queries and keys of a cluster. It renames
/// all of their fields, so that <see cref="ClusterInventory"/> notices those that an inventory can't have.
/// </summary>
/// <param name="directory">For long rules and values, from the inventory's directory. Null to keep them in it.</param>
public sealed partial class LiveObjects(ApiReader read, string? directory)
{
    private const string Secret = "it seems to contain a secret";
    private const int MaxInlineRules = 6;
    private const int MaxInlineValue = 80;

    /// <summary>The end of a key's name that shows that a program keeps its data beside it.</summary>
    private static readonly (string Ending, string Owner)[] StorageKeys =
    [
        ("core/keyring", "Vault"),
        ("/initialize", "Patroni"),
    ];

    public SecretGuess Secrets { get; init; } = new([]);

    /// <summary>Whether to read only the names of keys, into <see cref="KeyNames"/>.</summary>
    public bool SkipsValues { get; init; }

    /// <summary>The keys of the inventory that the import replaces. Its author has chosen them.</summary>
    public ImmutableArray<KvPair> EarlierKeys { get; init; } = [];

    internal List<string> KeyNames { get; } = [];

    internal List<LiveObject> Objects { get; } = [];

    /// <summary>The title of each object that isn't imported, with the reason.</summary>
    internal List<(string Title, string Reason)> LeftOut { get; } = [];

    /// <summary>The accessor ID and description of each token that no login has created.</summary>
    internal List<string> Tokens { get; } = [];

    /// <summary>What couldn't be read, in sentences.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Reads the objects of the datacenters, and the keys below the prefixes.</summary>
    /// <param name="datacenters">The primary one comes first.</param>
    /// <param name="prefixes">Of the keys to read.</param>
    public void Read(IReadOnlyList<string> datacenters, IEnumerable<string> prefixes, bool hasAcls)
    {
        try
        {
            ReadAll(datacenters, [.. prefixes.Select(prefix => prefix.TrimStart('/'))], hasAcls);
        }
        catch (Exception e) when (e is FormatException or InvalidCastException or InvalidOperationException)
        {
            Problems.Add("Can't read all objects, because an answer is not what Consul sends.");
        }
    }

    private void ReadAll(IReadOnlyList<string> datacenters, List<string> prefixes, bool hasAcls)
    {
        var primary = Query(datacenters[0]);
        if (hasAcls)
        {
            ReadPolicies(primary);
            foreach (var role in List("the roles", "acl/roles" + primary))
                AddGrant($"role {role["Name"]}", ["acl", "roles", $"{role["Name"]}"], role);
            ReadTokens(primary);
            ReadAuthMethods(datacenters);
        }

        ReadEntries(primary);
        foreach (var datacenter in datacenters)
        {
            string[] level = datacenters.Count > 1 ? ["datacenters", datacenter] : [];
            var place = datacenters.Count > 1 ? " in " + datacenter : "";
            foreach (var query in List("the prepared queries" + place, "query" + Query(datacenter)))
                AddQuery(query, level, place);
            var paths = prefixes.Select(p => string.Join('/', p.Split('/').Select(Uri.EscapeDataString)));
            if (SkipsValues)
            {
                ReadKeyNames([.. paths.Select(p => $"kv/{p}{Query(datacenter)}&keys")], place);
                continue;
            }

            var keys = List("the keys" + place, [.. paths.Select(p => $"kv/{p}{Query(datacenter)}&recurse")]);
            if (keys.Count == 0 && prefixes.Count > 0)
                LeftOut.Add(("keys" + place, "there are none with this prefix, or the token can't list them"));
            AddKeys([.. keys.DistinctBy(key => $"{key["Key"]}")], prefixes, datacenter, level, place);
        }
    }

    private void ReadKeyNames(IReadOnlyList<string> paths, string place)
    {
        var answers = read(paths);
        Problems.AddRange(answers.Where(a => a.Problem is not null).Select(a => $"Can't read the keys. {a.Problem}"));
        var names = answers.SelectMany(a => a.Value?.AsArray() ?? []).Select(name => $"{name}{place}");
        KeyNames.AddRange(names.Distinct());
    }

    private static string Query(string datacenter) => "?dc=" + Uri.EscapeDataString(datacenter);

    /// <summary>
    /// Reads the items of all answers. An answer can also be a single item. An error about a feature that is off or
    /// missing isn't a problem, because versions such as 1.7 lack many features.
    /// </summary>
    private List<JsonObject> List(string subject, params IReadOnlyList<string> paths)
    {
        var answers = paths.Count > 0 ? read(paths) : [];
        var problems = answers.Select(a => a.Problem).OfType<string>();
        if (problems.FirstOrDefault(p => !DisabledFeature().IsMatch(p)) is { } problem)
            Problems.Add($"Can't read {subject}. {problem}");
        return
        [
            .. answers.SelectMany(a => a.Value as JsonArray ?? (IEnumerable<JsonNode?>)[a.Value]).OfType<JsonObject>(),
        ];
    }

    /// <summary>Converts an ACL object. Its description loses the mark of ConsulGen.</summary>
    private static MapValue ConvertAcl(JsonObject json)
    {
        json["Description"] = Mark().Replace($"{json["Description"]}", "");
        return Convert(json);
    }

    private static bool IsBuiltIn(JsonNode? id) =>
        $"{id}".StartsWith("00000000-0000-0000-0000-", StringComparison.Ordinal);

    private void ReadPolicies(string query)
    {
        // The policy of `consulgen exec` is gone when that command ends.
        var listed = List("the policies", "acl/policies" + query).Where(policy =>
            !IsBuiltIn(policy["ID"]) && !$"{policy["Name"]}".StartsWith("consulgen-exec-", StringComparison.Ordinal)
        );
        foreach (var policy in List("the policies", [.. listed.Select(p => $"acl/policy/{p["ID"]}{query}")]))
        {
            var name = $"{policy["Name"]}";
            var text = $"{policy["Rules"]}";
            var findings = new FindingBag();
            var extension = text.TrimStart().StartsWith('{') ? "json" : "hcl";
            var path = $"{directory}/policies/{Slug.CreateCaseSafe(name)}.{extension}";
            var rules = AclRuleReader.ReadFile(new SourceText(path, text), findings);
            var isLong = rules.Length > MaxInlineRules || Comment().IsMatch(text);
            var hasFile = directory is not null && isLong;
            var body = Rename(ConvertAcl(policy).Without("ID", "Name", "Rules"));
            var own = hasFile ? [("file", ScalarValue.From(path))] : rules.GroupBy(r => r.Resource).Select(Describe);
            Add($"policy {name}", ["acl", "policies", name], Append(body, own), FindObstacle(), hasFile ? text : null);

            string? FindObstacle()
            {
                if (LooksSecret(text))
                    return Secret;
                if (body["datacenters"] is not null)
                    return "an inventory can't limit a policy to some datacenters";
                if (rules.DistinctBy(r => r.Subject).Count() < rules.Length)
                    return "it has two rules for the same name";
                if (findings.Findings is [var mistake, ..])
                    return $"its rules have a mistake: {mistake.Message.TrimEnd('.')}";
                return null;
            }
        }

        static (string, Value) Describe(IGrouping<string, AclRule> rules)
        {
            if (rules.First().Label is null)
                return (rules.Key, rules.First().Access);
            return (rules.Key, MapValue.InOrder(rules.Select(rule => (rule.Label!, DescribeAccess(rule)))));
        }

        static Value DescribeAccess(AclRule rule) =>
            rule.Intentions is { } intentions
                ? MapValue.InOrder(
                    ("policy", ScalarValue.From(rule.Access)),
                    ("intentions", ScalarValue.From(intentions))
                )
                : ScalarValue.From(rule.Access);
    }

    private void AddGrant(string title, string[] path, JsonObject grant, params string[] skipped)
    {
        var body = Rename(ConvertAcl(grant).Without(["ID", "Name", .. skipped]));
        Add(title, path, body.Select(e => e.Key is "policies" or "roles" ? ListNames(e.Value) : e.Value));

        static Value ListNames(Value links) =>
            ListValue.From(((ListValue)links).Items.OfType<MapValue>().Select(link => link.Text("Name") ?? "").Order());
    }

    private void ReadTokens(string query)
    {
        foreach (var token in List("the tokens", "acl/tokens" + query))
        {
            var id = $"{token["AccessorID"]}";
            var description = $"{token["Description"]}";
            if (token["AuthMethod"] is { } method && $"{method}".Length > 0)
                LeftOut.Add(($"login tokens of {method}", "programs get them by logging in"));
            else if (id != ObservedToken.Anonymous)
                Tokens.Add(
                    $"{id} {(LooksSecret(description) ? "" : TruncatedText.Truncate(description, 70))}".TrimEnd()
                );
            else if (token["Policies"] is JsonArray { Count: > 0 } || token["Roles"] is JsonArray { Count: > 0 })
                AddGrant(
                    "anonymous token",
                    ["acl", "anonymous"],
                    token,
                    "AccessorID",
                    "SecretID",
                    "Description",
                    "CreateTime"
                );
        }
    }

    /// <summary>
    /// Reads the auth methods. Consul doesn't replicate them, but an inventory gives the same ones to each datacenter.
    /// So a method is imported only if all datacenters have it alike.
    /// </summary>
    private void ReadAuthMethods(IReadOnlyList<string> datacenters)
    {
        const string Subject = "the auth methods";
        var methods =
            from query in datacenters.Select(Query)
            from name in List(Subject, "acl/auth-methods" + query).Select(method => $"{method["Name"]}")
            let escaped = Uri.EscapeDataString(name)
            from method in List(Subject, $"acl/auth-method/{escaped}{query}")
            group Describe(method, List(Subject, $"acl/binding-rules{query}&authmethod={escaped}")) by name;
        foreach (var all in methods)
        {
            var body = all.First();
            string? reason = null;
            if (body.Text("type") != "jwt")
                reason = "an inventory has only the type jwt";
            else if (all.Count(other => ValueComparison.AreEqual(body, other)) < datacenters.Count)
                reason = "the datacenters have different ones";
            Add($"auth method {all.Key}", ["acl", "auth_methods", all.Key], body.Without("type"), reason);
        }

        static MapValue Describe(JsonObject method, List<JsonObject> rules)
        {
            var body = Rename(ConvertAcl(method).Without("Name"))
                .Select(e => e.Key == "max_token_ttl" ? Shorten(e.Value) : e.Value);
            var named = rules
                .Select(rule => Rename(Convert(rule).Without("ID", "AuthMethod", "Description")))
                .OrderBy(rule => string.Join(' ', rule.Texts()), StringComparer.Ordinal)
                .Select((rule, i) => ($"rule-{i + 1}", (Value)rule));
            return rules.Count == 0 ? body : Append(body, [("binding_rules", MapValue.InOrder(named))]);
        }

        static Value Shorten(Value duration) =>
            GoDuration.Seconds($"{duration}") is { } seconds && seconds % 60 == 0
                ? ScalarValue.From(seconds % 3600 == 0 ? $"{seconds / 3600}h" : $"{seconds / 60}m")
                : duration;
    }

    private void ReadEntries(string query)
    {
        var kinds = AllowedValues.ConfigEntryKinds.KnownTo(ConsulVersion.Newest).Where(k => k != "bound-api-gateway");
        foreach (var entry in List("the configuration entries", [.. kinds.Select(kind => $"config/{kind}{query}")]))
        {
            var title = $"entry {entry["Kind"]}/{entry["Name"] ?? entry["Kind"]}";
            var hasOldMeta = (entry["Sources"] as JsonArray ?? []).Any(s =>
                s?["LegacyMeta"] is JsonObject { Count: > 0 }
            );
            var reason = hasOldMeta ? "its intentions have metadata that only Consul's old API can write" : null;
            var fields = Convert(entry).Entries.OrderBy(e => (e.Key != "Kind", e.Key != "Name"));
            var body = MapValue.InOrder(fields.Select(e => (e.Key, EscapedPlaceholders.Escape(e.Value))));
            Add(title, ["config_entries", title], body, reason);
        }

        // Since Consul 1.9, intentions are entries of the kind service-intentions, which were read above. Older
        // intentions can only be listed as left out.
        if (read(["config/service-intentions" + query])[0].Value is null)
            foreach (var intention in List("the intentions", "connect/intentions" + query))
                LeftOut.Add(
                    (
                        $"intention {intention["SourceName"]} => {intention["DestinationName"]}",
                        "an inventory has intentions only for Consul 1.9 and later"
                    )
                );
    }

    private void AddQuery(JsonObject query, string[] level, string place)
    {
        var name = $"{query["Name"]}".ToLowerInvariant();
        var all = Convert(query, dropsZero: true);
        var otherFields = Rename(all.Without("ID", "Name", "Service")).Entries.Select(e => (e.Key, e.Value));
        var body = Append(Rename(all.Map("Service")), otherFields).Select(RenameBlock);
        string? reason = null;
        if (all["Token"] is not null)
            reason = "it has a token";
        else if (all["Session"] is not null)
            reason = "it belongs to a program's session";
        Add($"query \"{name}\"{place}", [.. level, "prepared_queries", name], EscapedPlaceholders.Escape(body), reason);

        static Value RenameBlock(Entry field) =>
            field.Key is "failover" or "dns" or "template"
                ? Rename(((MapValue)field.Value).Without("Type"))
                : field.Value;
    }

    private void AddKeys(List<JsonObject> keys, List<string> prefixes, string datacenter, string[] level, string place)
    {
        var earlier = EarlierKeys.Where(pair => pair.Datacenter == datacenter).ToDictionary(pair => pair.Key);
        HashSet<string> named = [.. earlier.Keys, .. prefixes];
        var newPrefixes = prefixes.FindAll(p => !earlier.Keys.Any(key => key.StartsWith(p, StringComparison.Ordinal)));
        var owned = FindOwnedPrefixes(keys);
        var states = TerraformStates.Find(keys);
        foreach (var key in keys)
        {
            var name = $"{key["Key"]}";
            var bytes = System.Convert.FromBase64String($"{key["Value"]}");
            if (states.TryGetValue(name, out var state))
            {
                LeftOut.Add(($"key {state}{place}", "it is a state of Terraform, with its chunks and locks"));
                continue;
            }

            if (owned.Find(o => name.StartsWith(o.Prefix, StringComparison.Ordinal)) is ({ } prefix, var owner))
            {
                LeftOut.Add(($"keys below \"{prefix}\"{place}", $"they belong to {owner}"));
                continue;
            }

            var isWanted = named.Contains(name) || newPrefixes.Exists(p => name.AsSpan().StartsWith(p));
            var isCreatedOnce = earlier.GetValueOrDefault(name) is { IsCreatedOnce: true };
            var text = isCreatedOnce ? earlier[name].Value : Encoding.UTF8.GetString(bytes);
            var hasFile =
                directory is not null
                && (text.Length > MaxInlineValue || text.Contains('\n', StringComparison.Ordinal));
            var reason = FindObstacleOfKey(key, bytes, text);
            if (reason is null && !isWanted)
                reason = "the old inventory has only other keys with this prefix. To add one, name it with --kv";
            var path = $"{directory}/kv{(level.Length > 0 ? "/" + datacenter : "")}/{NameFile(name)}";
            var body = hasFile
                ? MapValue.InOrder(("file", ScalarValue.From(path)))
                : EscapedPlaceholders.Escape(ScalarValue.From(text));
            if (isCreatedOnce)
            {
                var source = body as MapValue ?? MapValue.InOrder(("value", body));
                body = Append(source, [("once", ScalarValue.From(true))]);
            }

            Add($"key {name}{place}", [.. level, "kv", name], body, reason, hasFile ? text : null);
        }

        // All files are in one directory, with `--` for each slash. A key can also be the prefix of other keys, so its
        // file would collide with their directory.
        static string NameFile(string key) =>
            Slug.CreateCaseSafe(
                AmbiguousDashes().IsMatch(key) ? key + "/" : key.Replace("/", "--", StringComparison.Ordinal)
            );
    }

    /// <summary>The prefixes in which ConsulGen or another program keeps its own data.</summary>
    private static List<(string Prefix, string Owner)> FindOwnedPrefixes(List<JsonObject> keys)
    {
        var owned = new List<(string, string)>();
        foreach (var name in keys.Select(key => $"{key["Key"]}"))
            foreach (var storage in StorageKeys.Where(s => name.EndsWith(s.Ending, StringComparison.Ordinal)))
                owned.Add((name[..^storage.Ending.TrimStart('/').Length], storage.Owner));
        owned.Add(("consulgen/", "ConsulGen"));
        return owned;
    }

    /// <summary>Why an inventory can't have the key. Null if it can.</summary>
    private string? FindObstacleOfKey(JsonObject key, byte[] bytes, string text)
    {
        if ($"{key["Session"]}".Length > 0)
            return "a program has locked it";
        if ($"{key["Flags"]}" != "0")
            return "it has flags, which an inventory can't set";
        if (!System.Text.Unicode.Utf8.IsValid(bytes) || NotText().IsMatch(text))
            return "its value isn't plain text";
        return Secrets.IsInKey($"{key["Key"]}", text) ? Secret : null;
    }

    private void Add(string title, string[] path, Value body, string? reason = null, string? fileText = null)
    {
        // Policies and files were already checked as whole texts. The names of keys and services in a policy's rules
        // must not be taken for the names of secrets.
        var hasSecret = path is not ["acl", "policies", _] && fileText is null && HasSecret(body);
        if ((reason ?? (hasSecret ? Secret : null)) is { } cause)
            LeftOut.Add((title, cause));
        else
            Objects.Add(new LiveObject(title, path, body) { FileText = fileText });
    }

    private bool HasSecret(Value value) =>
        value switch
        {
            // The `PrivateKey` of this kind of entry is the path of a file.
            MapValue map when map.Text("Kind") == "file-system-certificate" => map.Entries.Any(e => HasSecret(e.Value)),
            MapValue map => map.Entries.Any(e =>
                (SecretNames.IsName(e.Key) && e.Value is ScalarValue { Kind: ScalarKind.String }) || HasSecret(e.Value)
            ),
            ListValue list => list.Items.Any(HasSecret),
            ScalarValue or SecretValue or PendingMerge => LooksSecret($"{value}"),
        };

    private bool LooksSecret(string text) => Secrets.IsIn(text);

    /// <summary>Without the empty values that mean nothing, and without what Consul sets itself.</summary>
    /// <param name="isFree">Whether the user chooses the keys of this map, so that all of them stay.</param>
    private static MapValue Convert(JsonObject json, bool isFree = false, bool dropsZero = false)
    {
        if (isFree)
            return MapValue.InOrder(json.Select(field => (field.Key, ConvertNode(field.Value, isInFreeMap: true))));
        var hasNamedBlocks = json.Parent is JsonObject && LiveFields.NamedBlocks.Contains(json.GetPropertyName());
        var entries = new List<(string, Value)>();
        foreach (var (key, node) in json)
        {
            var isSetByConsul = !hasNamedBlocks && LiveFields.Derived.Contains(key);
            if (isSetByConsul || IsDefault(key, $"{node as JsonValue}"))
                continue;
            var value = ConvertNode(node, isInFreeMap: !hasNamedBlocks && LiveFields.FreeMaps.Contains(key));
            var countsIfEmpty = value is MapValue && (hasNamedBlocks || !LiveFields.WithoutEmptyBlock.Contains(key));
            if (countsIfEmpty || !IsEmpty(value))
                entries.Add((key, value));
        }

        return MapValue.InOrder(entries);

        static bool IsDefault(string key, string text) =>
            key switch
            {
                "Namespace" or "Partition" => text == "default",
                "Type" => text == "consul",
                "TokenNameFormat" => text == "${auth_method_type}-${auth_method_name}",
                _ => false,
            };

        bool IsEmpty(Value value) =>
            value switch
            {
                MapValue map => map.IsEmpty,
                ListValue list => list.Items.IsEmpty,
                ScalarValue { Kind: ScalarKind.Null } or ScalarValue { Text: "" } => true,
                ScalarValue { Kind: ScalarKind.Boolean, Text: "false" } => true,
                ScalarValue { Kind: ScalarKind.Integer, Text: "0" } => dropsZero,
                ScalarValue or SecretValue or PendingMerge => false,
            };

        Value ConvertNode(JsonNode? node, bool isInFreeMap) =>
            node switch
            {
                JsonObject map => Convert(map, isInFreeMap, dropsZero),
                JsonArray list => new ListValue([.. list.Select(item => ConvertNode(item, isInFreeMap))]),
                null => new ScalarValue(ScalarKind.Null, "null"),
                _ => node.GetValueKind() switch
                {
                    JsonValueKind.String => ScalarValue.From($"{node}"),
                    JsonValueKind.Number => new ScalarValue(
                        long.TryParse($"{node}", out _) ? ScalarKind.Integer : ScalarKind.Float,
                        $"{node}"
                    ),
                    var kind => ScalarValue.From(kind == JsonValueKind.True),
                },
            };
    }

    /// <summary>From Consul's spelling of the keys to the inventory's, on one level.</summary>
    private static MapValue Rename(MapValue map) =>
        MapValue.InOrder(map.Entries.Select(e => (JsonNamingPolicy.SnakeCaseLower.ConvertName(e.Key), e.Value)));

    private static MapValue Append(MapValue map, IEnumerable<(string, Value)> others) =>
        MapValue.InOrder(map.Entries.Select(e => (e.Key, e.Value)).Concat(others));

    [GeneratedRegex("invalid config entry kind|must be enabled|[Ll]ocal tokens")]
    private static partial Regex DisabledFeature();

    /// <summary>With these, two keys could get the same name if two dashes stood for each slash.</summary>
    [GeneratedRegex("--|-/|/-")]
    private static partial Regex AmbiguousDashes();

    /// <summary>What the engine appends to a description: see <c>objects/acl.py</c>.</summary>
    [GeneratedRegex(@"( \(consulgen [^\s()]+\))+\z")]
    private static partial Regex Mark();

    [GeneratedRegex(@"(^|\s)(#|//|/\*)")]
    private static partial Regex Comment();

    /// <summary>Control characters, and the byte order mark, which a file would lose.</summary>
    [GeneratedRegex(@"[\p{Cc}-[\t\r\n]]|\A\uFEFF")]
    private static partial Regex NotText();
}
