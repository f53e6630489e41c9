namespace ConsulGen.Tests.Consumers;

/// <summary>Objects that others write too, on a real agent on loopback.</summary>
[Collection(nameof(OneAtATime))]
public sealed class LiveObjectTests
{
    private const string Alone = "server = true\nbootstrap_expect = 1\n";

    [ConditionalTheory(Needs.Consul, "python3")]
    [ConsulSince("1.7.0")]
    public void each_kind_passes_the_suite(string version)
    {
        var ran = Run.Program(
            "python3",
            ["-B", "-m", "unittest", "test_objects"],
            directory: EnginePython.TestDirectory,
            minutes: 15,
            environment:
            [
                ("PYTHONPATH", Repository.PathOf("src/engine")),
                ("CONSUL_BIN", ConsulBinaries.Path(version)),
            ]
        );

        Assert.True(ran.ExitCode == 0, ran.Error);
    }

    [ConditionalTheory(Needs.Consul, "python3")]
    [ConsulSince("1.7.0")]
    public void a_state_belongs_to_one_inventory_and_one_cluster(string version)
    {
        using var agents = new LoopbackAgents(version);
        using var staging = new LoopbackAgents(version);
        agents.Start("s1", Alone);
        staging.Start("s1", Alone);
        agents.Call("s1", "kv/a/color", "1");
        agents.Call("s1", "kv/b/color", "2");
        staging.Call("s1", "kv/ready", "1");
        var (first, second) = (agents.Directory["a/prod.yml"], agents.Directory["b/prod.yml"]);

        Import(agents, first, "a/");
        Expect(0, "adopted key a/color", agents, "apply", first, "--yes", "--adopt-all");
        Import(agents, second, "b/");
        Expect(1, "Another inventory", agents, "apply", second, "--yes", "--adopt-all", "--prune-all");

        agents.Call("s1", "kv/a/color", """{"password": "planted"}""");
        Assert.Contains("--release", Import(agents, first, "a/"), StringComparison.Ordinal);
        Expect(1, "--release key:a/color", agents, "apply", first, "--yes");
        Expect(0, "has all rights", agents, "exec", first, "--", "true");

        // As if a tunnel led to another cluster now, whose server has the same name.
        var api = File.ReadAllText(second)
            .Replace($"//{agents.AddressOf("s1")}:", $"//{staging.AddressOf("s1")}:", StringComparison.Ordinal);
        File.WriteAllText(second, api);
        Expect(1, "--accept other-cluster", agents, "apply", second, "--yes");
        Assert.Equal(404, staging.Send("s1", "GET", "/v1/kv/b/color", null, null).Status);
    }

    [ConditionalTheory(Needs.Consul, "python3")]
    [ConsulSince("1.7.0")]
    public void what_a_narrow_token_may_not_read_is_unknown(string version)
    {
        using var agents = new LoopbackAgents(version);
        agents.Start("s1", Alone + LoopbackAgents.Acl());
        agents.Call("s1", "kv/a/color", "1");
        var inventory = agents.Directory["prod.yml"];
        Import(agents, inventory, "a/");
        const string Rules = """
            session_prefix "" { policy = "write" }
            key_prefix "" { policy = "write" }
            node_prefix "" { policy = "read" }
            agent_prefix "" { policy = "read" }
            """;
        agents.Call("s1", "acl/policy", new JsonObject { ["Name"] = "keys", ["Rules"] = Rules }.ToJsonString());
        var token = $"{agents.Call("s1", "acl/token", """{"Policies": [{"Name": "keys"}]}""")!["SecretID"]}";

        Expect(0, "adopted key a/color", Start(agents, token, "apply", inventory, "--yes", "--adopt-all"));
        Expect(1, "is unknown, because the token needs `service_prefix", Start(agents, token, "status", inventory));
        var before = File.ReadAllText(inventory);
        Expect(1, "stays as it is", Start(agents, token, "import", "--api", "-o", inventory, "--force"));
        Assert.Equal(before, File.ReadAllText(inventory));
    }

    [ConditionalTheory(Needs.Consul, "python3")]
    [ConsulSince("1.10.0")]
    public void an_imported_entry_keeps_its_empty_block(string version)
    {
        using var agents = new LoopbackAgents(version);
        agents.Start("s1", Alone);
        const string Entry = """
            { "Kind": "service-defaults", "Name": "web", "Protocol": "http",
              "UpstreamConfig": { "Defaults": { "PassiveHealthCheck": {} } } }
            """;
        agents.Call("s1", "config", Entry);
        var inventory = agents.Directory["prod.yml"];
        Import(agents, inventory, "a/");

        Expect(0, "stays as it is", agents, "apply", inventory, "--yes", "--adopt-all");
        File.WriteAllText(inventory, Regex.Replace(File.ReadAllText(inventory), "Protocol: http", "Protocol: grpc"));
        Expect(0, "updated entry", agents, "apply", inventory, "--yes");

        var stored = agents.Call("s1", "config/service-defaults/web")!;
        Assert.NotNull(stored["UpstreamConfig"]?["Defaults"]?["PassiveHealthCheck"]);
    }

    private static string Import(LoopbackAgents agents, string inventory, string prefix)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(inventory)!);
        agents.WaitUntil(() => agents.Call("s1", "catalog/service/consul") is JsonArray { Count: 1 }, () => "s1");
        return Expect(0, "Imported", agents, "import", "--api", "--kv", prefix, "-o", inventory, "--force");
    }

    private static string Expect(int exitCode, string text, LoopbackAgents agents, params string[] arguments) =>
        Expect(exitCode, text, Start(agents, LoopbackAgents.Root, arguments));

    private static string Expect(int exitCode, string text, ProgramResult ran)
    {
        var output = ran.Out + ran.Error;
        Assert.True(ran.ExitCode == exitCode && output.Contains(text, StringComparison.Ordinal), output);
        return output;
    }

    /// <summary>Runs consulgen in the inventory's directory, so that each inventory has its own bundle.</summary>
    /// <remarks>The engine is another process, so it needs the token in the real environment.</remarks>
    private static ProgramResult Start(LoopbackAgents agents, string token, params string[] arguments) =>
        Run.Program(
            Tool.Program[0],
            [.. Tool.Program.Skip(1), .. arguments],
            directory: Path.GetDirectoryName(arguments.Single(argument => Path.GetExtension(argument) == ".yml")),
            environment: [("CONSUL_HTTP_ADDR", agents.AddressOf("s1") + ":8500"), ("CONSUL_HTTP_TOKEN", token)]
        );
}
