namespace ConsulGen.Tests.Commands;

/// <summary>
/// Each directory in <c>Cases/import</c> is a test with files of agents. Its snapshot contains the imported inventory,
/// the notes, and the differences found by <c>--verify</c>.
/// </summary>
[Collection(CurrentDirectory.Name)]
public class ImportTests
{
    private static string CasesFolder { get; } = Path.Join(Support.Cases.DirectoryPath, "import");

    public static TheoryData<string> Cases => Support.Cases.Directories("import");

    [Theory]
    [MemberData(nameof(Cases))]
    public Task becomes_an_inventory(string name)
    {
        var directory = Path.Join(CasesFolder, name);
        var paths = Directory
            .GetDirectories(directory)
            .Select(f => Path.GetFileName(f))
            .Order(StringComparer.Ordinal)
            .ToArray();
        var import = CurrentDirectory.Run(directory, ["import", .. paths]);
        var verify = CurrentDirectory.Run(directory, ["import", .. paths, "--verify", "--quiet"]);
        Assert.DoesNotContain(
            "secret-of",
            import.Out + import.Error + verify.Out + verify.Error,
            StringComparison.Ordinal
        );
        return Snapshot.Check(
            FormattableString.Invariant(
                $"{import.Out}\n{import.Error}exit code {import.ExitCode}\n\n$ --verify\n{verify.Out}{verify.Error}"
            ) + FormattableString.Invariant($"exit code {verify.ExitCode}\n"),
            "import/" + name
        );
    }

    /// <summary>The generated units have many more directives, which must not end up in the inventory.</summary>
    [Theory]
    [InlineData("systemd: { Service: { Restart: always, LogRateLimitBurst: 7 } }")]
    [InlineData("consul: { service_manager: supervisor, unit: agent }, supervisor: { autorestart: true, priority: 7 }")]
    public void a_bundle_gives_back_only_the_directives_of_its_inventory(string settings)
    {
        using var scratch = new ScratchDirectory();
        var inventory = $$"""
            consul: { version: 2.1.1 }
            datacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1, {{settings}} } } } } }
            """;
        scratch.Write("old.yml", inventory);
        Assert.Equal(0, CurrentDirectory.Run(scratch.Path, "build", "old.yml").ExitCode);

        var imported = CurrentDirectory.Run(scratch.Path, "import", "output/old").Out;

        Assert.Equal(ListDirectives(inventory), ListDirectives(imported));

        static string[] ListDirectives(string yaml)
        {
            var agent = Inputs.Compile(yaml).Topology.Agents.Single();
            var directives = agent.Systemd.Map("Service").Entries.Concat(agent.Supervisor.Entries);
            return [.. directives.Select(directive => $"{directive.Key}={directive.Value.Texts().Single()}")];
        }
    }

    [Fact]
    public void verify_names_what_an_edited_inventory_would_change()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write(
            "old/a.hcl",
            """
            node_name = "a"
            server = true
            bind_addr = "10.0.0.1"
            data_dir = "/opt/consul"
            log_level = "WARN"
            service { name = "web" port = 80 }
            """
        );
        Assert.Equal(0, CurrentDirectory.Run(scratch.Path, "import", "old", "-o", "new.yml").ExitCode);
        Assert.Equal(2, CurrentDirectory.Run(scratch.Path, "import", "old", "-o", "new.yml").ExitCode);
        scratch.Write("new.yml", Regex.Replace(File.ReadAllText(scratch["new.yml"]), "# consulgen:todo .*", ""));
        Assert.Equal(
            new ProgramResult(0, "", "The inventory has the same settings as the agents.\n"),
            CurrentDirectory.Run(scratch.Path, "import", "old", "-o", "new.yml", "--verify")
        );
        var edited = File.ReadAllText(scratch["new.yml"]).Replace("WARN", "INFO", StringComparison.Ordinal);
        scratch.Write("new.yml", edited.Replace("port: 80", "port: 81", StringComparison.Ordinal));
        Assert.Equal(
            new ProgramResult(
                1,
                "a in dc1: agent.log_level is \"WARN\" in the files, but \"INFO\" in the inventory\n"
                    + "a in dc1: services.web.port is 80 in the files, but 81 in the inventory\n",
                ""
            ),
            CurrentDirectory.Run(scratch.Path, "import", "old", "-o", "new.yml", "--verify")
        );
    }

    /// <summary>It reads the old command and unit itself, and doesn't show their secrets.</summary>
    [Fact]
    public void verify_compares_the_command_and_the_unit()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write(
            "old/a/etc/consul.d/a.hcl",
            "encrypt = \"secret-of-all\"\nnode_meta { api_token = \"secret-2\" }"
        );
        scratch.Write(
            "old/a/etc/systemd/system/consul.service",
            """
            [Service]
            User=app
            LimitNOFILE=1000
            Environment="MORE=-log-level warn"
            ExecStart=/usr/bin/consul agent -server -bootstrap-expect=1 -data-dir /srv/consul -bind 10.0.0.1 \
              $MORE -recursor=10.0.0.8 -recursor=10.0.0.9 -config-dir=/etc/consul.d
            """
        );
        Assert.Equal(
            new ProgramResult(1, "", "consulgen: The comparison is incomplete.\n  The inventory has 2 open to-dos.\n"),
            CurrentDirectory.Run(scratch.Path, "import", "old", "--verify", "--quiet")
        );
        scratch.Write(
            "new.yml",
            """
            consulgen: 1
            consul: { version: 2.0.4, sandbox: false }
            datacenters: { dc1: { clients: { hosts: { a: { address: 10.0.0.1 } } } } }
            """
        );
        Assert.Equal(
            new ProgramResult(
                1,
                """
                a in dc1: agent.bootstrap_expect is 1 in the files, but not set in the inventory
                a in dc1: agent.data_dir is "/srv/consul" in the files, but "/opt/consul" in the inventory
                a in dc1: agent.encrypt is "(secret)" in the files, but not set in the inventory
                a in dc1: agent.log_level is "warn" in the files, but not set in the inventory
                a in dc1: agent.node_meta is {api_token: "(secret)"} in the files, but not set in the inventory
                a in dc1: agent.recursors is ["10.0.0.8", "10.0.0.9"] in the files, but not set in the inventory
                a in dc1: agent.server is true in the files, but false in the inventory
                a in dc1: consul.binary is "/usr/bin/consul" in the files, but "/usr/local/bin/consul" in the inventory
                a in dc1: consul.user is "app" in the files, but "consul" in the inventory
                a in dc1: systemd.Service.LimitNOFILE is "1000" in the files, but "65536" in the inventory

                """,
                ""
            ),
            CurrentDirectory.Run(scratch.Path, "import", "old", "-o", "new.yml", "--verify", "--quiet")
        );
    }

    [Fact]
    public void any_text_comes_through_as_it_is()
    {
        var texts = EdgeCaseStrings.Lines(400);
        var files = new List<SourceText>();
        for (var i = 0; i < 8; i++)
        {
            var meta = texts
                .Where((_, at) => at % 8 == i)
                .Select((text, at) => (FormattableString.Invariant($"m{at}"), (Value)ScalarValue.From(text)));
            var config = MapValue.InOrder(
                ("data_dir", ScalarValue.From("/opt/consul")),
                ("node_name", ScalarValue.From(FormattableString.Invariant($"n{i}"))),
                ("node_meta", MapValue.InOrder(meta)),
                (
                    "services",
                    new ListValue([
                        MapValue.InOrder(
                            ("name", ScalarValue.From(texts[i + 40])),
                            ("tags", ListValue.From(texts.Skip(50 * i).Take(20)))
                        ),
                    ])
                )
            );
            files.Add(
                new SourceText(FormattableString.Invariant($"old/n{i}.json"), JsonWriter.Write(config))
            );
        }

        var import = ImportResult.FromFiles(files);
        var compilation = Inputs.CompileFiles([new SourceText("new.yml", import.Inventory)], "new");
        Assert.IsType<CompiledInventory>(compilation);
        var answers = new Dictionary<ImportedHost, Observation<JsonNode>>();
        Assert.Empty(ImportVerification.Run(import, compilation.Topology, answers).Differences);
    }

    /// <summary>Also on a terminal, which must not get control characters.</summary>
    [Fact]
    public void bidirectional_control_characters_are_escaped()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write(
            "old/a.json",
            """{ "data_dir": "/opt/consul", "node_name": "a", "node_meta": { "x": "1\u202e2\u20663\u200f4\u001b5" } }"""
        );
        Assert.Contains(
            "\"1\\u202e2\\u20663\\u200f4\\u001b5\"",
            CurrentDirectory.Run(scratch.Path, "import", "old").Out,
            StringComparison.Ordinal
        );
    }

    /// <summary>Truncated and mixed files must not stop the import or show a secret.</summary>
    [Fact]
    public void random_files_cause_no_crash_and_show_no_secret()
    {
        var files = Directory
            .GetFiles(CasesFolder, "*", SearchOption.AllDirectories)
            .Where(f => !f.EndsWith(".txt", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Select(f => (Name: LocalPath.WithSlashes(Path.GetRelativePath(CasesFolder, f)), Text: File.ReadAllText(f)))
            .ToList();
        var texts = EdgeCaseStrings.Texts(300, seed: 7);
        var foundSecrets = new HashSet<string>();
        for (var round = 0; round < 20; round++)
        {
            var mixed = Sample.Choose(files, file => $"{round} {file.Name}", oneIn: 2).Select(file =>
            {
                var random = new Random(Sample.CreateSeed($"{round} {file.Name}"));
                var cut = random.Next(file.Text.Length + 1);
                var text =
                    file.Text[..cut]
                    + texts[random.Next(texts.Count)]
                    + file.Text[random.Next(cut, file.Text.Length + 1)..];
                return new SourceText(file.Name, text);
            });
            var import = ImportResult.FromFiles([.. mixed]);
            // The secrets of the cases contain "secret-of".
            Assert.DoesNotContain("secret-of", import.Inventory + import.Comment, StringComparison.Ordinal);
            foundSecrets.UnionWith(import.Secrets);
            if (import.Hosts == 0)
                continue;
            var compilation = Inputs.CompileFiles([new SourceText("new.yml", import.Inventory)], "new");
            Assert.True(
                compilation is CompiledInventory,
                string.Join('\n', compilation.Findings.Select(Inputs.Show)) + import.Inventory
            );
        }

        Assert.Contains(foundSecrets, secret => secret.Contains("secret-of", StringComparison.Ordinal));
    }
}
