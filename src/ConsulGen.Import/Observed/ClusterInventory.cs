using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>The inventory of a running cluster, with its objects.</summary>
/// <param name="Files">Long rules and values, by their paths from the inventory's directory.</param>
/// <param name="Objects">How many it has.</param>
/// <param name="Notes">A sentence for each reason why objects were left out.</param>
public sealed record ClusterInventory(string Text, Dictionary<string, string> Files, int Objects, List<string> Notes)
{
    /// <summary>Further names are only counted.</summary>
    private const int MaxNames = 50;

    /// <summary>The rules that depend on tokens, ports and paths, which the API doesn't show.</summary>
    private static readonly ImmutableArray<string> RulesForUnknownSettings =
    [
        "agent-token-missing",
        "dns-token-missing",
        "path-collision",
        "port-collision",
        "replication-token-missing",
        "service-token-missing",
        "watch-token-missing",
    ];

    /// <summary>The members as unmanaged hosts, with the settings that decide which objects they can have.</summary>
    public static MapValue DescribeMembers(ObservedCluster cluster)
    {
        var settings = cluster.Datacenters[0].Agents[0].Settings.Value!;
        var oldest = cluster.Datacenters[0].Members.Value!.Min(member => member.Version) ?? ConsulVersion.Recommended;
        var agent = DescribeSharedSettings(cluster, settings);
        var hosts = new List<ImportedHost>();
        var levels = new List<MapValue>();
        foreach (var datacenter in cluster.Datacenters)
            foreach (var member in ListMembers(datacenter).Where(m => m.IsAlive || m.HasFailed))
            {
                hosts.Add(
                    new ImportedHost(member.Name, datacenter.Name, member.IsServer, member.Addr, SourceSpan.None)
                    {
                        Found = new FoundAgent(new ImportPath("", null), null, []),
                    }
                );
                var level = MapValue.Derived(("consul", MapValue.Derived(("version", $"{member.Version ?? oldest}"))));
                levels.Add(agent.IsEmpty ? level : level.With("agent", agent));
            }

        (string, Value)[] withoutAcls = settings["acl.enabled"] == "false" ? [("acl", ScalarValue.From(false))] : [];
        var root = MapValue.InOrder([
            ("consulgen", ScalarValue.From(1)),
            ("imported", ScalarValue.From(true)),
            ("managed", ScalarValue.From(false)),
            .. withoutAcls,
            .. InventoryTree.Create([.. hosts], [.. levels]),
        ]);
        return IgnoreRules(root, "the API doesn't show these settings", f => RulesForUnknownSettings.Contains(f.Rule));
    }

    private static MapValue DescribeSharedSettings(ObservedCluster cluster, AgentSettings settings)
    {
        var keys = new List<(string, Value)>();
        var defaultPolicy = settings["acl.default_policy"] ?? "allow";
        if (settings["acl.enabled"] == "true")
            keys.Add(("acl", MapValue.Derived(("enabled", true), ("default_policy", defaultPolicy))));
        if (cluster.Datacenters.Count > 1)
            keys.Add(("primary_datacenter", FindPrimary(cluster)));
        return MapValue.Derived(keys);
    }

    /// <summary>If the members are unknown, the Raft peers show at least the servers.</summary>
    private static IEnumerable<Member> ListMembers(ObservedDatacenter datacenter)
    {
        const int Alive = 1;
        return datacenter.Members.Value ?? (datacenter.RaftPeers.Value ?? []).Select(ToMember);

        static Member ToMember(RaftPeer peer)
        {
            var host = peer.Address[..Math.Max(0, peer.Address.LastIndexOf(':'))].Trim('[', ']');
            return new Member(peer.Node, host, Alive, new MemberTags(Role: "consul"));
        }
    }

    /// <summary>Adds the rules with such findings to <c>lint.ignore</c>.</summary>
    public static MapValue IgnoreRules(MapValue root, string reason, Func<Finding, bool> isIgnored)
    {
        var input = InventoryFiles.FromText("imported.yml", YamlWriter.Write(root));
        var findings = InventoryCompiler.Compile(input).Findings;
        var ignored = findings.Where(isIgnored).Select(f => f.Rule).Distinct().Order(StringComparer.Ordinal);
        var entries = ignored.Select(rule => new LiveObject(rule, ["lint", "ignore", rule], ScalarValue.From(reason)));
        return Insert(root, entries, depth: 0);
    }

    public static string FindPrimary(ObservedCluster cluster) =>
        cluster.Datacenters[0].Agents[0].Settings.Value!["primary_datacenter"] ?? cluster.Datacenters[0].Name;

    /// <summary>Adds the objects, except those for which the inventory would have an error.</summary>
    /// <param name="hosts">The inventory without objects.</param>
    /// <param name="comment">Its first lines.</param>
    public static ClusterInventory Create(MapValue hosts, string comment, LiveObjects live)
    {
        var objects = live.Objects.OrderBy(o => o.Title, StringComparer.Ordinal).ToList();
        var leftOut = live.LeftOut.ToList();
        // Repeat until nothing is rejected. Removing one object can cause an error in another one, such as a role
        // without its policy.
        while (FindRejected(hosts, objects) is { Count: > 0 } rejected)
        {
            leftOut.AddRange(rejected.Select(r => (r.Key, $"an inventory can't have it. {r.Value.TrimEnd('.')}")));
            objects.RemoveAll(o => rejected.ContainsKey(o.Title));
        }

        var notes = leftOut
            .Distinct()
            .GroupBy(item => item.Reason, item => item.Title)
            .Select(titles => $"Left out {string.Join(", ", Limit(titles))}. Reason: {titles.Key}.")
            .Order(StringComparer.Ordinal)
            .Select(SafeText.Sanitize)
            .ToList();
        string[] tokens =
            live.Tokens.Count == 0
                ? []
                : ["These tokens stay as they are:", .. Limit(live.Tokens).Select(t => "- " + t)];
        var keys = live.KeyNames.Select(name => "- " + name).ToList();
        if (keys.Count > 0)
            keys.Insert(0, "These keys stay as they are. To manage one, add it below `kv`:");
        var lines = live.Problems.Concat([.. notes, .. tokens, .. keys]).Select(line => SafeText.Sanitize(line) + "\n");
        return new(Write(hosts, objects, comment + string.Concat(lines)), ListFiles(objects), objects.Count, notes);
    }

    /// <summary>Adds the block <c>deploy</c> after the first keys.</summary>
    public static MapValue AddDeploy(MapValue root, params IEnumerable<(string Key, Value Value)> deploy) =>
        MapValue.InOrder(
            root.Entries.Select(e => (e.Key, e.Value))
                .Append((Key: "deploy", Value: MapValue.InOrder(deploy)))
                .OrderBy(e => e.Key is not ("consulgen" or "imported" or "managed" or "deploy"))
        );

    /// <summary>Adds <c>id</c> and <c>imported_from</c> after the first key.</summary>
    public static MapValue AddIdentity(MapValue root, InventoryIdentity identity)
    {
        List<(string, Value)> entries = [.. root.Entries.Select(e => (e.Key, e.Value))];
        if (!identity.ImportedFrom.IsEmpty)
            entries.Insert(1, ("imported_from", ListValue.From(identity.ImportedFrom)));
        entries.Insert(1, ("id", ScalarValue.From(identity.Id)));
        return MapValue.InOrder(entries);
    }

    private static List<string> Limit(IEnumerable<string> names)
    {
        var all = names.Order(StringComparer.Ordinal).ToList();
        return all.Count > MaxNames ? [.. all.Take(MaxNames), $"and {all.Count - MaxNames} more"] : all;
    }

    private static Dictionary<string, string> ListFiles(List<LiveObject> objects) =>
        objects
            .Where(o => o.FileText is not null)
            .ToDictionary(o => ((MapValue)o.Body).Text("file")!, o => o.FileText!);

    private static string Write(MapValue hosts, List<LiveObject> objects, string? comment) =>
        YamlWriter.Write(Insert(hosts, objects, depth: 0), comment, forEditing: true);

    /// <param name="objects">The first <paramref name="depth"/> keys of their paths lead to the map.</param>
    private static MapValue Insert(MapValue map, IEnumerable<LiveObject> objects, int depth)
    {
        var entries = new OrderedDictionary<string, Value>(
            map.Entries.Select(e => KeyValuePair.Create(e.Key, e.Value))
        );
        foreach (var own in objects.GroupBy(o => o.Path[depth]))
        {
            if (own.First().Path.Length == depth + 1)
                entries[own.Key] = own.First().Body;
            else if (depth == 0 && own.Key == "config_entries")
                entries[own.Key] = new ListValue([.. own.Select(o => o.Body)]);
            else
                entries[own.Key] = Insert(map.Map(own.Key), own, depth + 1);
        }

        return MapValue.InOrder(entries.Select(e => (e.Key, e.Value)));
    }

    /// <summary>The first error of each object, by its title.</summary>
    private static Dictionary<string, string> FindRejected(MapValue hosts, List<LiveObject> objects)
    {
        var source = new SourceText("imported.yml", Write(hosts, objects, null));
        var files = ListFiles(objects);
        var input = new InventoryFiles([source], "imported", (path, _) =>
            new FileResult(files.TryGetValue(path, out var text) ? new SourceText(path, text) : null)
        );
        var compilation = InventoryCompiler.Compile(input);
        var root = YamlReader.Read(source, new FindingBag());
        var entries = objects.Where(o => o.Path[0] == "config_entries").Select(o => o.Title).ToList();
        var titles = objects.ToDictionary(o => string.Join('\n', o.Path), o => o.Title);
        var rejected = new Dictionary<string, string>();
        foreach (var error in compilation.Findings.Where(f => f.Severity == Severity.Error && f.Rule != Limits.Rule))
        {
            var title =
                error.Span.Source == source
                    ? Locate(root, error.Span, "").Select(titles.GetValueOrDefault).FirstOrDefault(t => t is not null)
                    : objects
                        .Find(o => o.FileText is not null && ((MapValue)o.Body).Text("file") == error.Span.Path)
                        ?.Title;
            if (title is not null)
                rejected.TryAdd(title, error.Message);
        }

        return rejected;

        // The paths that lead to a position, from the shortest to the longest.
        IEnumerable<string> Locate(YamlNode? node, SourceSpan span, string parent)
        {
            var children = node switch
            {
                YamlMapping map => map.Entries.Select(e => (Key: e.Key.Text, e.Key.Span, e.Value)),
                YamlSequence list when parent == "config_entries\n" => entries.Zip(list.Items, (title, item) =>
                    (title, item.Span, item)
                ),
                _ => [],
            };
            // The position is in the last child that starts before it. The key is null if there is none.
            var (key, _, child) = children.LastOrDefault(c => SourceSpan.Compare(c.Span, span) <= 0);
            return key is null ? [] : Locate(child, span, $"{parent}{key}\n").Prepend(parent + key);
        }
    }
}
