namespace ConsulGen.Tests;

/// <summary>
/// Each file in <c>Cases/lint</c>, <c>emit</c>, <c>diagram</c> and <c>plan</c> is a test. The
/// <c>.verified.txt</c> next to it contains the expected result.
/// </summary>
public class CaseTests
{
    /// <summary>These cases show each kind of file with its defaults. Other files are compared with them.</summary>
    private const string DefaultsPrefix = "defaults-";

    /// <summary>Nobody reviews a longer snapshot of a bundle.</summary>
    private const int MaxSnapshotLines = 500;

    private static readonly Lazy<List<(string Snapshot, ShownFile File)>> DefaultFiles = new(ReadDefaultFiles);

    public static TheoryData<string> LintCases => Cases.Names("lint");

    public static TheoryData<string> PlanCases => Cases.Names("plan");

    public static TheoryData<string> EmitSnapshots => [.. ListEmitSnapshots()];

    public static TheoryData<string> DiagramCases => Cases.Names("diagram");

    /// <summary>
    /// Compares only positions and rules. The rules' pages and <c>messages.verified.txt</c> contain the texts.
    /// </summary>
    [Theory]
    [MemberData(nameof(LintCases))]
    public Task lint_reports_these_places(string name)
    {
        var text = new StringBuilder();
        foreach (var finding in Inputs.Findings(Cases.Inventory("lint", name)))
        {
            var place = FormattableString.Invariant($"{finding.Span.Line}:{finding.Span.Column}");
            text.Line($"{place} {RulePage.Word(finding.Severity)} {finding.Rule}");
        }

        return Snapshot.Check(text.ToString(), "lint/" + name);
    }

    [Fact]
    public void every_mistake_of_a_file_is_reported_once_at_its_line()
    {
        var text = Cases.Inventory("lint", "forty-mistakes");
        var findings = Inputs.Compile(text).Findings;
        var named = text.Split('\n')
            .SelectMany(
                (line, i) =>
                    line.Split(" # ")
                        .Skip(1)
                        .SelectMany(comment => comment.Split(' ', ',').Where(RuleCatalog.All.ContainsKey))
                        .Select(rule => (Line: i + 1, Rule: rule))
            )
            .OrderBy(m => m.Line)
            .ThenBy(m => m.Rule, StringComparer.Ordinal);
        Assert.Equal(
            named,
            findings.Select(f => (f.Span.Line, f.Rule)).OrderBy(m => m.Line).ThenBy(m => m.Rule, StringComparer.Ordinal)
        );
        Assert.Equal(findings.Length, findings.Select(f => f.Span).Distinct().Count());
    }

    [Theory]
    [MemberData(nameof(PlanCases))]
    public Task plan_prints_this(string name)
    {
        using var directory = new ScratchDirectory();
        var (old, next) = Cases.WriteChange(directory, "plan", name);
        var result = Tool.Run("plan", old, next, "--detailed-exitcode", "--today", "2027-01-01");
        var shown = FormattableString.Invariant($"{result.Out}exit code {result.ExitCode}\n{result.Error}");
        return Snapshot.Check(shown.Replace(directory.Path + "/", "", StringComparison.Ordinal), "plan/" + name);
    }

    /// <summary><see cref="EmitCase"/> says how a case selects its files. <c>output/</c> has whole bundles.</summary>
    [Theory]
    [MemberData(nameof(EmitSnapshots))]
    public async Task build_writes_these_files(string snapshot)
    {
        // A snapshot of defaults is compared only with those before it, so that one of them shows each line.
        var defaults = DefaultFiles.Value.TakeWhile(file => file.Snapshot != snapshot);

        var text = BundleSnapshot.Print(SelectFiles(snapshot), defaults);

        await Snapshot.Check(text, "emit/" + snapshot);
        var lines = text.Count('\n');
        Assert.True(lines <= MaxSnapshotLines, $"The snapshot has {lines} lines. Select fewer files, or split it.");
    }

    [Fact]
    public void each_emit_case_has_a_snapshot_and_each_snapshot_a_case()
    {
        var withoutSnapshot = Cases.All("emit").Where(name => !EmitCase.Load(name).Snapshots.Any()).ToList();
        var expected = ListEmitSnapshots().Select(snapshot => snapshot + ".verified.txt");
        var withoutCase = ListEmitSnapshotFiles().Select(Path.GetFileName).Except(expected).ToList();

        Assert.True(withoutSnapshot.Count == 0, $"Add `# snapshot: PATTERN` to {string.Join(", ", withoutSnapshot)}.");
        Assert.True(withoutCase.Count == 0, $"No case writes {string.Join(", ", withoutCase)}. Delete the file.");
    }

    /// <summary>A snapshot of these cases would have hundreds of lines for two numbers.</summary>
    [Theory]
    [InlineData(112, 512, 512)]
    [InlineData(113, 512, 4096)]
    [InlineData(224, 512, 4096)]
    [InlineData(225, 4096, 4096)]
    public void build_writes_larger_nginx_zones_for_many_backends(int clients, int tcpKilobytes, int udpKilobytes)
    {
        var bundle = Inputs.Build(
            $$"""
            agent: { client_addr: 0.0.0.0 }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                clients: { hosts: { "c[1:{{clients}}]": { address: "10.0.1.[1:{{clients}}]" } } }
                load_balancers: { listeners: { clients: [dns] }, hosts: { lb1: { address: 10.0.2.1 } } }
            """
        );

        var lines = bundle.Text("hosts/dc1/lb1/rootfs/etc/nginx/stream.d/consul.conf").Split('\n');

        Assert.Equal(
            [$"  zone consul_clients_dns {tcpKilobytes}k;", $"  zone consul_clients_dns_udp {udpKilobytes}k;"],
            lines.Where(line => line.StartsWith("  zone ", StringComparison.Ordinal))
        );
    }

    /// <summary>A new branch of a template needs a case. Text that another branch has too can hide one.</summary>
    [Fact]
    public void each_text_of_a_template_is_in_a_snapshot()
    {
        // Other tests are still writing the snapshots then.
        if (Repository.Accepts)
            return;
        var files = ListEmitSnapshotFiles()
            .Concat(Directory.GetFiles(Repository.PathOf("output"), "*", SearchOption.AllDirectories));
        var lines = files.SelectMany(file =>
            File.ReadAllText(file).Replace(BundleSnapshot.LineBreak, "", StringComparison.Ordinal).Split('\n')
        );
        var snapshots = string.Join('\n', lines.Distinct());

        Assert.Empty(
            from name in TemplateSet.Names
            from text in Regex.Split(TemplateSet.BuiltInText(name), @"\{%.*?%\}|\{\{.*?\}\}|\n")
            where !snapshots.Contains(text.Trim(), StringComparison.Ordinal)
            select $"{name}: {text}"
        );
    }

    [Theory]
    [MemberData(nameof(DiagramCases))]
    public Task the_diagram_shows_this(string name)
    {
        var topology = Inputs.Compile(Cases.Inventory("diagram", name)).Topology;
        return Snapshot.Check(TopologyDiagram.Draw(topology), "diagram/" + name, "mmd");
    }

    private static IEnumerable<string> ListEmitSnapshots() =>
        Cases.All("emit").SelectMany(name => EmitCase.Load(name).Snapshots);

    private static string[] ListEmitSnapshotFiles() =>
        Directory.GetFiles(Path.Join(Cases.DirectoryPath, "emit"), "*.verified.txt");

    /// <summary>
    /// Reads only the files that the snapshots of the defaults show. A mistake in another file would be in both sides
    /// of a diff, and so in no snapshot.
    /// </summary>
    private static List<(string Snapshot, ShownFile File)> ReadDefaultFiles() =>
        [
            .. from snapshot in ListEmitSnapshots()
            where snapshot.StartsWith(DefaultsPrefix, StringComparison.Ordinal)
            from file in SelectFiles(snapshot)
            select (snapshot, file),
        ];

    private static List<ShownFile> SelectFiles(string snapshot) =>
        EmitCase.Load(snapshot.Split('.')[0]).SelectFiles(snapshot);
}
