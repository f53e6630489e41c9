namespace ConsulGen.Tests.Fuzzing;

/// <summary>Passes generated files with hostile texts to the programs that read them.</summary>
internal static class BundleReader
{
    /// <summary>The number of files for each run of a script, which has a time limit.</summary>
    private const int Batch = 50;

    /// <summary>
    /// Few random inventories avoid these errors, and no reader of a file minds them. Users can ignore each of them, so
    /// their bundles must be readable too.
    /// </summary>
    private static readonly string[] HarmlessErrors =
    [
        "acl-undecided",
        "alertmanager-missing",
        "alerts-never-fire",
        "api-unencrypted",
        "backend-on-loopback",
        "firewall-blocks-ui",
        "firewall-without-prometheus",
        "restriction-not-enforced",
        "scrape-unreachable-agent",
    ];

    private const string ProxiesAndFirewall = """
        consul: { version: 1.21.4 }
        agent: { client_addr: 0.0.0.0 }
        firewall: { tool: nftables }
        datacenters:
          dc1:
            servers: { hosts: { s1: { address: 10.1.0.1 } } }
            load_balancers:
              listeners: { servers: [http] }
              hosts: { lb1: { address: 10.1.2.1 }, lb2: { address: 10.1.2.2, software: haproxy } }
        """;

    /// <summary>
    /// Like <see cref="Read"/>, with each hostile text as the inventory's <c>header</c>. No syntax knows the letters at
    /// the end of such a text, so a program refuses a file in which they leave their comment.
    /// </summary>
    public static void ReadHeaders(string file, string script)
    {
        using var scratch = new ScratchDirectory();
        var paths = new List<string>();
        foreach (var (index, header) in HostileInventory.AllValues.Index())
        {
            var inventory = Inputs.Compile($"header: {JsonSerializer.Serialize(header)}\n{ProxiesAndFirewall}");
            if (inventory.Build() is not { } bundle)
                continue;
            var text = bundle.Files.First(found => found.Path.EndsWith(file, StringComparison.Ordinal)).Text;
            Assert.Contains("# zq", text, StringComparison.Ordinal);
            paths.Add(scratch.Write($"{index}/file", text));
        }

        Assert.True(paths.Count > HostileInventory.AllValues.Count() / 2, $"Lint accepts only {paths.Count} headers.");
        var result = Namespaces.Bash(script, [.. paths]);
        Assert.Equal("", result.Out + result.Error);

        var withoutMark = File.ReadAllText(paths[0]).Replace("# zq", "zq", StringComparison.Ordinal);
        Assert.NotEmpty(Namespaces.Bash(script, scratch.Write("broken/file", withoutMark)).Out);
    }

    /// <param name="file">The end or a part of the file's path.</param>
    /// <param name="key">An inventory key that these files need.</param>
    /// <param name="script">Reads the files in its arguments, and prints a line with the path for each that is
    /// refused.</param>
    public static void Read(string file, string script, string version = "", string key = "")
    {
        Assert.All(HarmlessErrors, rule => Assert.True(RuleCatalog.All[rule].IsConfigurable, rule));
        var (failed, read) = (new List<string>(), 0);
        // Some files are rare, so the search for the first one takes longer. A hundred of a kind are enough.
        bool HasSeeds(int seed, int found) => seed - Fuzz.First < (found == 0 ? 50 : 4) * Fuzz.Count;
        for (var seed = Fuzz.First; HasSeeds(seed, read) && read < Fuzz.Count && failed.Count < 20;)
        {
            using var scratch = new ScratchDirectory();
            var (paths, texts) = (new List<string>(), new Dictionary<int, string>());
            for (; HasSeeds(seed, read + paths.Count) && paths.Count < Batch; seed++)
            {
                var text = HostileInventory.Text(seed, HostileInventory.ValueOf(seed), version, key);
                var compilation = Inputs.CompileFiles([new SourceText("inventory.yml", text)], "inventory");
                var findings = compilation.Findings.RemoveAll(finding => HarmlessErrors.Contains(finding.Rule));
                compilation = compilation with { Findings = findings };
                if (compilation.Build(new DeployEmitter(), vendor: true) is not { } bundle)
                    continue;
                texts[seed] = text;
                scratch.Write($"{seed}/text", HostileInventory.ValueOf(seed));
                // Hosts of a group only differ in their names.
                foreach (
                    var one in bundle
                        .Files.Where(f => f.Path.Contains(file, StringComparison.Ordinal))
                        .DistinctBy(GroupOf)
                )
                {
                    paths.Add(scratch.Write($"{seed}/{one.Path}", one.Text));
                    foreach (
                        var beside in bundle.Files.Where(f =>
                            version.Length > 0 && f.Path != one.Path && DirectoryOf(f) == DirectoryOf(one)
                        )
                    )
                        scratch.Write($"{seed}/{beside.Path}", beside.Text);
                }
            }

            if (paths.Count == 0)
                continue;
            read += paths.Count;
            var ran = Namespaces.Bash(script, [.. paths]);
            if (ran.Error.Length > 0)
                failed.Add(ran.Error);
            foreach (var refused in ran.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).GroupBy(SeedIn))
                failed.Add(
                    $"=== seed {refused.Key}: "
                        + $"{string.Join('\n', refused.Take(3))}\n{texts.GetValueOrDefault(refused.Key)}"
                );
        }

        Assert.True(failed.Count == 0, string.Join("\n", failed));
        Assert.True(read > 0, "no inventory had such a file");
    }

    /// <summary>The seed in a file's path.</summary>
    private static int SeedIn(string line) =>
        Regex.Match(line, "cg-[^/_]+[/_]([0-9]+)[/_]") is { Success: true } match
            ? int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)
            : 0;

    private static string GroupOf(BundleFile file) => string.Concat(file.Path.Where(c => !char.IsAsciiDigit(c)));

    private static string DirectoryOf(BundleFile file) => file.Path[..(file.Path.LastIndexOf('/') + 1)];
}
