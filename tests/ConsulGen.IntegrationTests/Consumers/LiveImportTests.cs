using Xunit.Abstractions;
using static ConsulGen.Tests.Consumers.LoopbackAgents;

namespace ConsulGen.Tests.Consumers;

[Collection(nameof(OneAtATime))]
public sealed class LiveImportTests(ITestOutputHelper log)
{
    /// <summary>Consul renames keys, adds defaults and sorts lists, and none of that may become a difference.</summary>
    [ConditionalTheory(Needs.Consul, "python3")]
    [ConsulSince("1.7.3")]
    public void each_entry_and_policy_of_the_examples_and_cases_survives_the_round_trip(string version)
    {
        using var agents = new LoopbackAgents(version);
        agents.Start("s1", $"server = true\nbootstrap_expect = 1\nconnect {{ enabled = true }}\n{Acl()}");
        var files = ListBundles(agents.Directory).ToList();
        var policies = files.SelectMany(all => all).Where(f => f.Contains("/policies/", StringComparison.Ordinal));
        var rules = policies.Select(File.ReadAllText).Distinct().ToList();
        foreach (var (i, text) in rules.Index())
            agents.Call("s1", "acl/policy", new JsonObject { ["Name"] = $"p{i}", ["Rules"] = text }.ToJsonString());
        ImportAndCompare(agents, rules.Count);
        foreach (var policy in agents.Call("s1", "acl/policies")!.AsArray())
            agents.Send("s1", "DELETE", $"/v1/acl/policy/{policy!["ID"]}", null, Root);

        var (count, seen) = (0, new HashSet<string>());
        foreach (var bundle in files)
        {
            var entries = bundle.Where(f => f.Contains("/config/", StringComparison.Ordinal)).Select(File.ReadAllText);
            if (seen.IsSupersetOf(entries))
                continue;
            seen.UnionWith(entries);
            // This version or edition may lack a kind or a key.
            var written = entries.Where(e => agents.Send("s1", "PUT", "/v1/config", e, Root).Status == 200);
            var names = written.Select(e => JsonNode.Parse(e)!).Select(e => $"{e["Kind"]}/{e["Name"] ?? e["Kind"]}");
            var paths = names.Distinct().ToList();
            ImportAndCompare(agents, paths.Count);
            count += paths.Count;
            foreach (var path in paths.AsEnumerable().Reverse().Concat(paths))
                agents.Send("s1", "DELETE", "/v1/config/" + path, null, Root);
        }

        log.WriteLine($"{rules.Count} policies and {count} entries");
        Assert.InRange(Math.Min(rules.Count, count), 10, int.MaxValue);
    }

    [ConditionalTheory(Needs.Consul)]
    [ConsulSince("1.7.3")]
    public void a_second_import_keeps_the_choice_of_keys(string version)
    {
        using var agents = new LoopbackAgents(version);
        agents.Start("s1", $"server = true\nbootstrap_expect = 1\n{Acl()}");
        foreach (var key in (string[])["app/mode", "app/counter", "app/long", "app/job", "app/mod", "new/size"])
            agents.Call("s1", "kv/" + key, "live");
        var inventory = agents.Directory.Write(
            "prod.yml",
            $$"""
            consul: { version: {{version}} }
            deploy: { api: "http://127.0.0.1:8500" }
            datacenters: { dc1: {} }
            kv: { app/mode: old, app/counter: { value: first, once: true }, app/long: { value: "a\nb", once: true } }
            """
        );
        string[] prefixes = ["--kv", "/app/", "--kv", "app/mod", "--kv", "new/"];

        var import = Tool.RunIn(ListVariables(agents), ["import", "--api", "-o", inventory, "--force", .. prefixes]);

        Assert.Contains("Left out key app/job.", import.Error, StringComparison.Ordinal);
        Assert.Equal(0, Tool.Run("build", inventory, "-o", agents.Directory["output"]).ExitCode);
        var keys = JsonNode.Parse(File.ReadAllText(agents.Directory["output/prod/cluster/dc1/kv.json"]))!;
        Assert.Equal("""{"app/counter":"first","app/long":"a\nb"}""", keys["once"]?.ToJsonString());
        Assert.Equal("""{"app/mod":"live","app/mode":"live","new/size":"live"}""", keys["managed"]?.ToJsonString());

        File.AppendAllText(inventory, "kv: [\n");
        var broken = File.ReadAllText(inventory);
        import = Tool.RunIn(ListVariables(agents), ["import", "--api", "-o", inventory, "--force", .. prefixes]);
        Assert.Contains("Can't read which keys", import.Error, StringComparison.Ordinal);
        Assert.Equal(broken, File.ReadAllText(inventory));
    }

    private static Dictionary<string, string> ListVariables(LoopbackAgents agents) =>
        new() { ["CONSUL_HTTP_ADDR"] = agents.AddressOf("s1") + ":8500", ["CONSUL_HTTP_TOKEN"] = Root };

    /// <summary>The files below <c>cluster</c> of each inventory without errors, in the order of writing.</summary>
    private static IEnumerable<string[]> ListBundles(ScratchDirectory directory)
    {
        var cases = ((string[])["emit", "lint"])
            .SelectMany(kind => Cases.All(kind).Select(name => Cases.Inventory(kind, name)))
            .Concat(Cases.All("plan").Select(name => Cases.Change("plan", name).New))
            .Where(text => Regex.IsMatch(text, "config_entries|policies"))
            .Select((text, i) => directory.Write($"case{i}.yml", text));
        foreach (var (i, path) in Directory.GetFiles(Repository.PathOf("inventories")).Concat(cases).Index())
            if (Tool.Run("build", path, "-o", directory[$"bundle{i}"]).ExitCode == 0)
                yield return
                [
                    .. Directory
                        .GetFiles(directory[$"bundle{i}"], "*", SearchOption.AllDirectories)
                        .Where(file => file.Contains("/cluster/", StringComparison.Ordinal))
                        .Order(StringComparer.Ordinal),
                ];
    }

    private static void ImportAndCompare(LoopbackAgents agents, int count)
    {
        var inventory = agents.Directory["imported.yml"];
        var import = Tool.RunIn(ListVariables(agents), ["import", "--api", "-o", inventory, "--force"]);
        var text = import.Error + File.ReadAllText(inventory);
        Assert.True(import.ExitCode == 0 && text.Contains($"Imported {count} object", StringComparison.Ordinal), text);

        // The engine is another process, so it needs the token in the real environment.
        var check = Run.Program(
            Tool.Program[0],
            [.. Tool.Program.Skip(1), "apply", inventory, "--check", "-o", agents.Directory["output"]],
            environment: [("CONSUL_HTTP_TOKEN", Root)]
        );
        Assert.True(Regex.Count(check.Out, "stays as it is") == count, check.Out + check.Error + text);
    }
}
