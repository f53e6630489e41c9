namespace ConsulGen.Tests.Consumers;

/// <summary>A real Consul compares an agent's old files with those of the imported inventory.</summary>
public class ImportConsumerTests
{
    public static TheoryData<string> Versions => ConsulBinaries.Versions;

    [ConsulTheory]
    [MemberData(nameof(Versions))]
    public async Task an_imported_agent_runs_with_the_same_settings(string version)
    {
        using var directory = new ScratchDirectory();
        directory.Write(
            "old/etc/consul.d/10-agent.hcl",
            $$"""
            Node_Name = "n1"
            node_id = "11111111-2222-3333-4444-555555555555"
            data_dir = "{{directory["data"]}}"
            bind_addr = "127.0.0.1"
            addresses { http = "unix://{{directory["http.sock"]}}" }
            ports { dns = -1  serf_lan = 18391 }
            recursors = ["192.0.2.1"]
            start_join = []
            node_meta { rack = "a" floor = "1" }
            performance = [{ raft_multiplier = 2 }]
            check { id = "one" ttl = "1h" name = "first" }
            service { name = "web" port = 80 tags = ["${x}", "127.0.0.1"] check { id = "web-up" ttl = "1h" } }
            """
        );
        directory.Write(
            "old/etc/consul.d/20-more.json",
            """
            {
              "recursors": ["192.0.2.2"], "node_meta": { "rack": "b" }, "performance": { "leave_drain_time": "7s" },
              "check": { "id": "two", "ttl": "1h", "name": "second" },
              "services": [{ "id": "db-1", "name": "db", "port": 5432, "checks": [{ "id": "db-up", "ttl": "1h" }] },
                { "name": "cache" }]
            }
            """
        );
        var files = Directory
            .GetFiles(directory["old/etc/consul.d"])
            .Order(StringComparer.Ordinal)
            .Select(f => new SourceText(f, File.ReadAllText(f)));
        var inventory = ImportResult.FromFiles([.. files]).Inventory;
        // A client without servers is a lint error, but it needs no port that other tests use.
        var topology = Inputs.CompileFiles([new SourceText("new.yml", inventory)], "new").Topology;
        Assert.NotNull(topology);
        var bundle = BundleBuilder.Build(topology);
        foreach (var file in bundle.Files.Where(f => f.Path.Contains("/etc/consul.d/", StringComparison.Ordinal)))
            directory.Write("new/" + Path.GetFileName(file.Path), file.Text);

        var old = await AgentSelf.Of(version, directory, directory["old/etc/consul.d"]);
        var made = await AgentSelf.Of(version, directory, directory["new"]);

        Assert.Equal(old.Services, made.Services);
        Assert.Equal(Lines(old.Config), Lines(made.Config));
    }

    /// <summary>
    /// A line for each key. Services are compared after their registration, where a missing id becomes the name.
    /// </summary>
    private static IEnumerable<string> Lines(JsonNode config) =>
        config.AsObject().Where(key => key.Key != "Services").Select(key => $"{key.Key}: {key.Value?.ToJsonString()}");
}
