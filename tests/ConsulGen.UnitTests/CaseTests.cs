using System.IO.Enumeration;

namespace ConsulGen.Tests;

/// <summary>
/// Each file in <c>Cases/lint</c>, <c>emit</c>, <c>diagram</c> and <c>plan</c> is a test. The
/// <c>.verified.txt</c> next to it contains the expected result.
/// </summary>
public class CaseTests
{
    public static TheoryData<string> LintCases => Cases.Names("lint");

    public static TheoryData<string> PlanCases => Cases.Names("plan");

    public static TheoryData<string> EmitCases => Cases.Names("emit");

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
        var result = Tool.Run("plan", old, next, "--detailed-exitcode");
        var shown = FormattableString.Invariant($"{result.Out}exit code {result.ExitCode}\n{result.Error}");
        return Snapshot.Check(shown.Replace(directory.Path + "/", "", StringComparison.Ordinal), "plan/" + name);
    }

    /// <summary>
    /// The comment <c># snapshot: PATTERN...</c> selects the files that the case is about. In a pattern, <c>*</c> also
    /// matches slashes, and <c>!</c> at the start excludes files. <c># checksums: PATTERN...</c> selects other files,
    /// which get one checksum for each host or directory. <c>output/</c> has whole bundles.
    /// </summary>
    [Theory]
    [MemberData(nameof(EmitCases))]
    public Task build_writes_these_files(string name)
    {
        var inventory = Cases.Inventory("emit", name);
        var compilation = Inputs.Compile(inventory, name);
        Assert.Empty(compilation.Findings.Select(Inputs.Show));
        var files = Inputs.Built(compilation, vendor: true).Files;
        var shown = Select("# snapshot: ");
        Assert.True(shown.Count > 0, "Select files with a comment, such as `# snapshot: */consul.hcl`.");
        return Snapshot.CheckFiles([.. shown, .. SumUp([.. Select("# checksums: ").Except(shown)])], "emit/" + name);

        List<BundleFile> Select(string comment)
        {
            var patterns = inventory
                .Split('\n')
                .Where(line => line.StartsWith(comment, StringComparison.Ordinal))
                .SelectMany(line => line.Split(' ')[2..])
                .ToList();
            Assert.All(patterns, pattern => Assert.Contains(files, file => Matches(pattern, file)));
            return [.. files.Where(file => patterns.FindLast(p => Matches(p, file)) is [not '!', ..])];
        }

        static bool Matches(string pattern, BundleFile file) =>
            FileSystemName.MatchesSimpleExpression(pattern.TrimStart('!'), file.Path);

        static IEnumerable<BundleFile> SumUp(List<BundleFile> others)
        {
            var lines =
                from file in others
                let parts = file.Path.Split('/')
                let directory = string.Join('/', parts.Take(parts[0] is "hosts" or "pools" ? 3 : 1))
                group $"{file.Path} {file.Executable}\n{file.Text}" by directory into texts
                select $"{new Content(string.Concat(texts)).Hash[..8]} {texts.Key}\n";
            return others.Count == 0 ? [] : [new("checksums of other files", new Content(string.Concat(lines)))];
        }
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
        var files = Directory
            .GetFiles(Path.Join(Cases.DirectoryPath, "emit"), "*.verified.txt")
            .Concat(Directory.GetFiles(Repository.PathOf("output"), "*", SearchOption.AllDirectories));
        var snapshots = string.Join('\n', files.SelectMany(File.ReadLines).Distinct());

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
        var topology = Inputs.Compile(Cases.Inventory("diagram", name)).Topology!;
        return Snapshot.Check(TopologyDiagram.Draw(topology), "diagram/" + name, "mmd");
    }
}
