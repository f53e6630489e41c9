using System.Net;

namespace ConsulGen.Tests.Consistency;

/// <summary>
/// Rewrites the inventories of all rule examples and lint cases without changing their meaning: older key names, other
/// spellings of values, and explicit defaults. The findings must stay the same, except for the rows in
/// <c>same-meaning.tsv</c>.
/// </summary>
public sealed class SameMeaningTests
{
    /// <summary>By kind of rewrite, key and rule. Each can be a wildcard.</summary>
    private static readonly string[][] Exceptions =
    [
        .. File.ReadLines(Repository.PathOf("tests/ConsulGen.IntegrationTests/Consistency/same-meaning.tsv"))
            .Where(l => l[0] != '#')
            .Select(l => l.Split('\t')),
    ];

    private static readonly HashSet<string> Kept =
    [
        .. Exceptions.Where(e => e[2] == "*").SelectMany(e => e[1].Split(' ')),
    ];

    private static readonly ILookup<string, (AgentKey Key, KeyReplacement Replacement)> Older = AgentKeys
        .Instance.All.SelectMany(old =>
            old.Replacements.Where(r => r.Difference is null).Select(r => (Key: old, Replacement: r))
        )
        .ToLookup(p => p.Replacement.Key, StringComparer.Ordinal);

    public static TheoryData<string> Rules => [.. RuleCatalog.All.Keys];

    public static TheoryData<string> LintCases => Cases.Names("lint");

    public static TheoryData<string> EmitCases => Cases.Names("emit");

    [Theory]
    [SampleData(nameof(Rules))]
    public void equivalent_spellings_of_an_example_give_the_same_result(string rule) =>
        AssertNone(new[] { RulePage.Of(rule).Bad, RulePage.Of(rule).Good }.SelectMany(yaml => Differences(yaml)));

    [Theory]
    [SampleData(nameof(LintCases))]
    public void equivalent_spellings_of_a_case_give_the_same_result(string name) =>
        AssertNone(Differences(Cases.Inventory("lint", name), "1.10.11"));

    /// <summary>Ignores files that contain the rewritten text itself, and their hashes.</summary>
    [Theory]
    [SampleData(nameof(EmitCases))]
    public void other_files_of_a_bundle_are_the_same_in_any_spelling(string name)
    {
        var inventory = Read(Cases.Inventory("emit", name))!;
        var before = Compile(inventory);
        var files = Files(before);
        foreach (
            var rewrite in Rewrites(inventory, before.Topology)
                .Where(r => r.Kind is "newer" or "older" or "older-of-one")
        )
        {
            var copy = (JsonObject)inventory.DeepClone();
            rewrite.Apply(copy);
            var other = Files(Compile(copy));
            Assert.All(files, f =>
                Assert.Equal((rewrite.Key, f.Key, f.Value), (rewrite.Key, f.Key, other.GetValueOrDefault(f.Key)))
            );
        }

        static Dictionary<string, string> Files(Compilation compilation) =>
            Inputs
                .Built(compilation, vendor: true)
                .Files.Where(f => !f.Path.Contains("/rootfs/etc/consul", StringComparison.Ordinal))
                .Where(f => !compilation.Topology.Agents.Any(agent => IsConfigOf(agent, f.Path)))
                .Where(f => Path.GetFileName(f.Path) is not ("install.conf" or "secrets.json" or "manifest.json"))
                .Where(f => f.Path != "deploy/source.json") // It is the inventory, as it was spelled.
                .ToDictionary(f => f.Path, f => f.Text);

        static bool IsConfigOf(Agent agent, string path) =>
            path.StartsWith($"{agent.BundlePath}/rootfs{agent.Install.ConfigDir}/", StringComparison.Ordinal);
    }

    private static void AssertNone(IEnumerable<string> differences)
    {
        var text = string.Join('\n', differences);
        Assert.True(text.Length == 0, text);
    }

    /// <param name="release">Replaces the inventory's Consul version.</param>
    private static List<string> Differences(string yaml, string? release = null)
    {
        var differences = new List<string>();
        if (Read(yaml) is not { } inventory)
            return differences;
        if (release is not null)
            Below(inventory, "consul")["version"] = release;
        if (Compile(inventory) is not CompiledInventory { Topology: { Agents.IsEmpty: false } topology } before)
            return differences;
        foreach (var kind in Rewrites(inventory, topology).GroupBy(r => r.Kind))
        {
            if (!Differ([.. kind]).Any())
                continue;
            // Finds out which rewrite it was only after a failure.
            differences.AddRange(kind.SelectMany(r => Differ([r]).Select(d => $"{r.Kind} {r.Key}: {d}")));
        }

        return differences;

        IEnumerable<string> Differ(List<Rewrite> rewrites)
        {
            var copy = (JsonObject)inventory.DeepClone();
            foreach (var rewrite in rewrites)
                rewrite.Apply(copy);
            return Differences(before, Compile(copy))
                .Where(d => !Exceptions.Any(e => rewrites.Exists(r => IsException(e, r, d.Rule))))
                .Select(d => $"{d.Change} {d.Rule}: {d.Message}");
        }
    }

    private static bool IsException(string[] exception, Rewrite rewrite, string rule)
    {
        return Fits(exception[0], rewrite.Kind) && Fits(exception[1], rewrite.Key) && Fits(exception[2], rule);

        static bool Fits(string pattern, string text) => pattern == "*" || pattern.Split(' ').Contains(text);
    }

    private sealed record Rewrite(string Kind, string Key, Action<JsonObject> Apply);

    private static IEnumerable<Rewrite> Rewrites(JsonObject inventory, Topology topology)
    {
        if (inventory.ToJsonString().Contains("::", StringComparison.Ordinal))
            yield return new Rewrite("value", "address", i => WriteOutAddresses(i));
        var versions = topology.Agents.Select(a => a.Version).Distinct().ToList();
        foreach (
            var key in AgentKeys.Instance.All.Where(k => versions.TrueForAll(k.IsKnownTo) && !Kept.Contains(k.Path))
        )
        {
            var spellings = Older[key.Path].Where(k => versions.TrueForAll(k.Key.IsKnownTo)).ToList();
            var isSaid = IsSaid(inventory, key.Path);
            if (
                isSaid
                && AgentsOf(inventory)
                    .Select(a => Find(a, key.Path))
                    .OfType<JsonValue>()
                    .Any(v => Otherwise(key, v) is not null)
            )
                yield return new Rewrite("value", key.Path, i => Revalue(i, key));
            if (spellings.Find(k => IsSaid(inventory, k.Key.Path)) is ({ } said, var newer))
            {
                if (!isSaid && !newer.Companions.Any(c => IsSaid(inventory, c.Key)))
                    yield return new Rewrite("newer", key.Path, i => Rename(i, said.Path, key.Path, newer.Companions));
            }
            else if (isSaid)
            {
                // The newer name has priority, so the older one next to it changes nothing.
                if (spellings is [var (older, replacement), ..] && replacement.Companions.IsEmpty)
                {
                    yield return new Rewrite("older", older.Path, i => Rename(i, key.Path, older.Path, []));
                    if (
                        inventory["agent"] is JsonObject top
                        && Find(top, key.Path) is { } value
                        && OneServer(inventory) is not null
                        && AgentsOf(inventory).Count(a => IsSaidIn(a, key.Path)) == 1
                    )
                        yield return new Rewrite("older-of-one", older.Path, i =>
                            Set(Below(OneServer(i)!, "agent"), older, value)
                        );
                }
            }
            else if (
                key.Replacements.IsEmpty
                && DefaultOf(key, topology) is { } standard
                // That would turn off what `acl`, `tls` or `ui` turns on.
                && !topology.Agents.Any(a => a.DeclaredConfig.At(key.Path.Split('.')) is not null)
                && !key.Path.Contains('[', StringComparison.Ordinal)
                && !key.Path.StartsWith("service.", StringComparison.Ordinal)
                && !key.Path.StartsWith("check.", StringComparison.Ordinal)
                && topology.Agents.Any(a => key.AppliesToRole(a.IsServer))
            )
            {
                var value = key.Type is "string" or "duration" ? JsonValue.Create(standard) : JsonNode.Parse(standard);
                yield return new Rewrite("default", key.Path, i => Set(Below(i, "agent"), key, value));
                if (OneServer(inventory) is not null)
                    yield return new Rewrite("default-of-one", key.Path, i =>
                        Set(Below(OneServer(i)!, "agent"), key, value)
                    );
            }
        }
    }

    /// <summary>Null if the default differs between the releases in use, or if it is unknown.</summary>
    private static string? DefaultOf(AgentKey key, Topology topology) =>
        DefaultChanges.All.FirstOrDefault(c => c.Key == key.Path) is { } change
        && topology.Agents.Any(a => change.In(a.Version) != key.Default)
            ? null
            : key.Default;

    private static IEnumerable<(string Change, string Rule, string Message)> Differences(
        Compilation before,
        Compilation after
    )
    {
        var (old, next) = (
            before.Findings.ToLookup(f => f.Rule, StringComparer.Ordinal),
            after.Findings.ToLookup(f => f.Rule, StringComparer.Ordinal)
        );
        foreach (var rule in old.Concat(next).Select(g => g.Key).Distinct(StringComparer.Ordinal))
            if (old[rule].Count() != next[rule].Count())
                yield return old[rule].Count() > next[rule].Count()
                    ? ("lost", rule, old[rule].First().Message)
                    : ("new", rule, next[rule].Last().Message);
    }

    private static Compilation Compile(JsonObject inventory) => Inputs.Compile(inventory.ToJsonString());

    /// <summary>The same value in another spelling. Null if there is none.</summary>
    private static string? Otherwise(AgentKey key, JsonValue value) =>
        (key.Path, key.Type, value.ToString()) switch
        {
            (_, _, "") => null,
            (_, _, var text) when text.Contains('{', StringComparison.Ordinal) => null,
            ("domain" or "alt_domain", _, var text) => text.EndsWith('.') ? text[..^1] : text + ".",
            ("datacenter" or "primary_datacenter" or "acl_datacenter", _, var text) => text.ToUpperInvariant(),
            (_, "duration", var text) when char.IsLetter(text[^1]) => text + "0ms",
            _ => null,
        };

    private static void Revalue(JsonObject inventory, AgentKey key)
    {
        foreach (var agent in AgentsOf(inventory).ToList())
            if (Find(agent, key.Path) is JsonValue value && Otherwise(key, value) is { } other)
                Set(agent, key, JsonValue.Create(other));
    }

    /// <summary>
    /// Writes IPv6 addresses with all zeros, except the one for all addresses, which Consul compares as text.
    /// </summary>
    private static void WriteOutAddresses(JsonNode node)
    {
        var below = node switch
        {
            JsonObject map => map.Select(e => e.Value),
            JsonArray list => list,
            _ => [],
        };
        foreach (var value in below.OfType<JsonNode>().ToList())
        {
            if (value is JsonValue && value.ToString() is not "::" and var text && Address.IsIPv6(text))
            {
                var digits = Convert.ToHexStringLower(IPAddress.Parse(text).GetAddressBytes());
                value.ReplaceWith(string.Join(':', digits.Chunk(4).Select(c => new string(c))));
            }
            else
            {
                WriteOutAddresses(value);
            }
        }
    }

    private static void Rename(JsonObject inventory, string from, string to, ImmutableArray<KeyCompanion> companions)
    {
        foreach (var agent in AgentsOf(inventory).ToList())
        {
            var (block, name) = from.LastIndexOf('.') is >= 0 and var end
                ? (Find(agent, from[..end]), from[(end + 1)..])
                : (agent, from);
            if (block is not JsonObject parent || !parent.TryGetPropertyValue(name, out var value))
                continue;
            parent.Remove(name);
            Set(agent, AgentKeys.Instance.Find(to)!, value);
            foreach (var companion in companions)
                Set(agent, AgentKeys.Instance.Find(companion.Key)!, JsonNode.Parse(companion.Value));
        }
    }

    private static JsonNode? Find(JsonObject agent, string path) =>
        path.Split('.').Aggregate((JsonNode?)agent, (node, name) => (node as JsonObject)?[name]);

    private static void Set(JsonObject agent, AgentKey key, JsonNode? value)
    {
        var prefix = key.Path[..^key.Name.Length].TrimEnd('.');
        foreach (var name in prefix.Length == 0 ? [] : prefix.Split('.'))
            agent = Below(agent, name);
        agent[key.Name] = value?.DeepClone();
    }

    private static JsonObject Below(JsonObject map, string name)
    {
        if (map[name] is not JsonObject below)
            map[name] = below = [];
        return below;
    }

    /// <summary>Whether an <c>agent</c> block on any level sets the key or a parent.</summary>
    private static bool IsSaid(JsonObject inventory, string path) => AgentsOf(inventory).Any(a => IsSaidIn(a, path));

    private static bool IsSaidIn(JsonObject agent, string path)
    {
        JsonNode? node = agent;
        foreach (var name in path.Split('.'))
            if (node is JsonObject map && !map.TryGetPropertyValue(name, out node))
                return false;
        return true;
    }

    /// <summary>A server with its own entry. Null if all servers are ranges.</summary>
    private static JsonObject? OneServer(JsonObject map) =>
        map.Select(entry =>
                (entry.Key, entry.Value) switch
                {
                    ("servers", JsonObject servers) => (servers["hosts"] as JsonObject)
                        ?.FirstOrDefault(h => !h.Key.Contains('[', StringComparison.Ordinal))
                        .Value as JsonObject,
                    (_, JsonObject below) => OneServer(below),
                    _ => null,
                }
            )
            .FirstOrDefault(h => h is not null);

    /// <summary>The <c>agent</c> blocks of all levels.</summary>
    private static IEnumerable<JsonObject> AgentsOf(JsonObject map)
    {
        foreach (var (name, value) in map)
        {
            if (value is not JsonObject below)
                continue;
            if (name == "agent")
                yield return below;
            else
                foreach (var agent in AgentsOf(below))
                    yield return agent;
        }
    }

    /// <summary>Null if JSON can't represent it.</summary>
    private static JsonObject? Read(string yaml)
    {
        var findings = new FindingBag();
        return
            YamlReader.Read(new SourceText("inventory.yml", yaml), findings) is { } root && findings.Findings.Count == 0
            ? Json(root) as JsonObject
            : null;
    }

    private static JsonNode? Json(YamlNode node) =>
        node switch
        {
            YamlMapping map => new JsonObject(map.Entries.Select(e => KeyValuePair.Create(e.Key.Text, Json(e.Value)))),
            YamlSequence list => new JsonArray([.. list.Items.Select(Json)]),
            YamlScalar scalar => CoreSchema.Resolve(scalar) switch
            {
                (ScalarKind.Null, _) => null,
                (ScalarKind.String, var text) => JsonValue.Create(text),
                var (_, text) => JsonNode.Parse(text),
            },
            _ => throw new InvalidDataException(),
        };
}
