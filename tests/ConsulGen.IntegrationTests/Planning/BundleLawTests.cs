namespace ConsulGen.Tests.Planning;

/// <summary>Two laws that tie the plan to the bundle.</summary>
public sealed class BundleLawTests
{
    /// <summary>For each inventory. <c>CONSULGEN_FUZZ</c> raises it, and <c>CONSULGEN_SEED</c> picks others.</summary>
    private static readonly int Edits = Fuzz.Count / 10;

    [Fact]
    public void if_a_generated_file_differs_the_plan_is_not_no_change()
    {
        var examples = Directory.GetFiles(Repository.PathOf("inventories"), "*.yml").Order(StringComparer.Ordinal);
        IEnumerable<(string Name, string Yaml)> inventories =
        [
            .. examples.Select(path => (Path.GetFileName(path), File.ReadAllText(path))),
            .. Cases.All("emit").Select(name => (name, Cases.Inventory("emit", name))),
        ];
        var problems = new List<string>();
        var unexplained = new List<string>();
        var changedBundles = 0;
        foreach (var (name, yaml) in inventories)
        {
            var original = InventoryJson.Parse(yaml).ToYaml();
            var old = RiskPage.Compile("inventory.yml", original);
            if (old.HasErrors)
                continue;
            var oldFiles = Render(old);
            var random = new Random(Sample.CreateSeed(name));
            for (var i = 0; i < Edits; i++)
            {
                var inventory = InventoryJson.Parse(original);
                var edit = EditRandomly(inventory, random);
                var next = RiskPage.Compile("inventory.yml", inventory.ToYaml());
                if (next.HasErrors)
                    continue;
                var newFiles = Render(next);
                var changed = oldFiles.Except(newFiles).Concat(newFiles.Except(oldFiles)).Select(f => f.Path).ToList();
                if (changed.Count > 0)
                    changedBundles++;
                var plan = Planner.CreatePlan(old, next, new PlanSettings { DeployEmitter = new DeployEmitter() })!;
                problems.AddRange(FindProblems(plan, changed).Select(problem => $"{name}, {edit}: {problem}"));
                if (plan.Unchecked.FirstOrDefault(HasUnknownCause) is { } part)
                    unexplained.Add($"{name}, {edit}: {part.Subject}: {string.Join(' ', part.Lines)}");
            }
        }

        Assert.True(problems.Count == 0, string.Join('\n', problems));
        Assert.True(changedBundles > 10 * Edits, $"Only {changedBundles} edits have changed a bundle.");
        // A file without a known cause must stay the exception.
        Assert.True(unexplained.Count <= 1 + (changedBundles / 100), string.Join('\n', unexplained));
    }

    /// <summary>Two addresses on a machine need different IDs, and no key of the remaining one shows that.</summary>
    [Fact]
    public void a_changed_file_that_no_key_explains_is_not_checked_with_its_lines()
    {
        var old = InventoryJson.Parse(Cases.Inventory("emit", "two-shared-addresses-on-a-machine"));
        var next = old.DeepClone().AsObject();
        next.Child("datacenters", "dc1").Remove("load_balancers");
        next.Child("datacenters", "dc2", "load_balancers", "ssh")["user"] = "deploy";

        var plan = RiskPage.Plan(old.ToYaml(), next.ToYaml());

        var part = Assert.Single(plan.Unchecked, HasUnknownCause);
        Assert.StartsWith("/etc/keepalived/consul/keepalived.conf on lb", part.Subject, StringComparison.Ordinal);
        Assert.Contains("+     virtual_router_id 100", part.Lines);
    }

    [Fact]
    public void any_edit_of_the_inventory_changes_a_vendored_bundle()
    {
        var yaml = "deploy: { vendor: true }\n" + File.ReadAllText(Repository.PathOf("inventories/ha-lb.yml"));
        var old = RiskPage.Compile("inventory.yml", yaml);
        var next = RiskPage.Compile("inventory.yml", "vars: { team: ops }\n" + yaml);

        var plan = Planner.CreatePlan(old, next, new PlanSettings { DeployEmitter = new DeployEmitter() })!;

        Assert.Equal(Verdict.Safe, plan.Verdict);
        Assert.Equal("playbook", Assert.Single(plan.Changes).Type);
    }

    /// <summary>These agents have their tokens only in memory, so a risk must report each restart.</summary>
    [Theory]
    [InlineData("1.10.12")]
    [InlineData("1.22.7")]
    public void a_risk_says_restart_exactly_if_the_order_does(string version)
    {
        var known = AgentKeys.Instance.All.Where(key => key.IsKnownTo(ConsulVersion.Parse(version)!.Value));
        var oneIn = TestRequirements.RunsSlowTests ? 1 : 10;
        var keys = Sample.Choose(known, key => key.Path, oneIn);
        var problems = new List<string>();
        var outcomes = new List<bool>();
        foreach (var key in keys.Where(key => key is { IsInternal: false, IsSecret: false, Type: not "object" }))
        {
            var values = ListValues(key).ToList();
            foreach (var (before, after) in values.Prepend(null).Zip(values))
            {
                var old = RiskPage.Compile("old.yml", WriteInventory(version, key, before));
                var next = RiskPage.Compile("new.yml", WriteInventory(version, key, after));
                if (old.HasErrors || next.HasErrors || Planner.CreatePlan(old, next) is not { } plan)
                    continue;
                var keepsTokensInMemory = old.Topology.Agents.Concat(next.Topology.Agents)
                    .All(agent => agent.Acl is { DeniesByDefault: true, HasToken: false, PersistsTokens: false });
                if (plan.Verdict == Verdict.Blocked || !keepsTokensInMemory)
                    continue;
                var stages = plan.Stages.Where(stage => stage.Action is StageAction.Restart or StageAction.Replace);
                var ordered = stages.SelectMany(stage => stage.Hosts, (_, host) => host.Name).ToHashSet();
                var warned = plan.Risks.Where(risk => risk.Rule == "tokens-lost-at-restart").SelectMany(r => r.Hosts);
                outcomes.Add(ordered.Count > 0);
                if (!ordered.SetEquals(warned))
                    problems.Add($"{key.Path}: {before} -> {after} restarts [{string.Join(", ", ordered)}]");
            }
        }

        Assert.True(problems.Count == 0, string.Join('\n', problems));
        Assert.InRange(outcomes.Count(restarts => restarts), 100 / oneIn, int.MaxValue);
        Assert.InRange(outcomes.Count(restarts => !restarts), 20 / oneIn, int.MaxValue);
    }

    private static bool HasUnknownCause(UncheckedChange part) =>
        part.Reason.Contains("which key", StringComparison.Ordinal);

    private static IEnumerable<string> FindProblems(ChangePlan plan, List<string> changedPaths)
    {
        if (changedPaths.Count > 0 && plan.Verdict == Verdict.NoChange)
            yield return $"{changedPaths[0]} differs, but the plan has no change";

        // A new header or name changes each host's files, and is reported once.
        if (plan.Change.Old.Header != plan.Change.New.Header || plan.Change.Old.Name != plan.Change.New.Name)
            yield break;
        // A vendored bundle has the hashes that a deployment otherwise adds.
        if (plan.Change.Old.Deploy.Vendor != plan.Change.New.Deploy.Vendor)
            yield break;
        foreach (var host in plan.Change.Hosts.Where(host => host.Update == HostUpdate.None))
            foreach (var path in changedPaths)
                if (path.StartsWith(host.Host.BundlePath + "/", StringComparison.Ordinal))
                    yield return $"{path} differs, but the plan leaves its host alone";
    }

    /// <summary>Without the manifest and the README, which no deployment reads.</summary>
    private static HashSet<BundleFile> Render(Compilation inventory)
    {
        var bundle = inventory.Build(new DeployEmitter())!;
        return [.. Enumerable.Range(0, bundle.Parts).SelectMany(bundle.Part).Where(file => file.Path != "README.md")];
    }

    /// <summary>Removes one key, or gives one value a similar one. Returns what it has done.</summary>
    private static string EditRandomly(JsonObject inventory, Random random)
    {
        var nodes = ListNodes(inventory).ToList();
        var node = nodes[random.Next(nodes.Count)];
        var path = node.GetPath();
        if (node.Parent is JsonObject parent && (node is not JsonValue || random.Next(2) == 0))
        {
            parent.Remove(node.GetPropertyName());
            return $"without {path}";
        }

        if (node is JsonValue value)
            node.ReplaceWith(ChangeValue(value));
        else
            node.Parent!.AsArray().Remove(node);
        return $"another {path}";
    }

    private static IEnumerable<JsonNode> ListNodes(JsonNode parent)
    {
        var children = parent is JsonObject map ? map.Select(entry => entry.Value) : parent as JsonArray ?? [];
        return children.OfType<JsonNode>().SelectMany(child => ListNodes(child).Prepend(child));
    }

    private static JsonNode ChangeValue(JsonValue value)
    {
        if (value.TryGetValue(out bool flag))
            return !flag;
        if (value.TryGetValue(out long number))
            return number + 1;
        var text = value.ToString();
        if (text is "read" or "write")
            return text == "read" ? "write" : "read";
        var digit = text.LastIndexOfAny([.. "012345678"]);
        return digit < 0 ? text + "x" : $"{text[..digit]}{(char)(text[digit] + 1)}{text[(digit + 1)..]}";
    }

    /// <summary>Values of the key's type, as JSON. Some of them are invalid for it.</summary>
    private static IEnumerable<string?> ListValues(AgentKey key)
    {
        if (!key.Values.IsEmpty && key.Type == "string")
            return key.Values.Select(value => $"\"{value}\"");
        string[] usual = key.Type switch
        {
            "bool" => ["true", "false", "true"],
            "int" or "float" => ["3", "5", "9100", "9200"],
            "duration" => ["\"9s\"", "\"12s\"", "\"90h\""],
            "string" => ["\"/opt/a\"", "\"/opt/b\"", "\"one\"", "\"two\""],
            _ => [],
        };
        return key.Example is { } example ? usual.Prepend(example) : usual;
    }

    private static string WriteInventory(string version, AgentKey key, string? value)
    {
        var inventory = InventoryJson.Parse(
            $$"""
            consul: { version: {{version}} }
            agent: { acl: { enabled: true, default_policy: deny } }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { hosts: { "c[1:2]": { address: "10.0.1.[1:2]" } } }
            """
        );
        if (value is not null)
            inventory.Child(["agent", .. key.Names[..^1]])[key.Name] = JsonNode.Parse(value);
        return inventory.ToYaml();
    }
}
