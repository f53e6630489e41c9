using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// A finding in a file points to the file's entry and not into its text, because a report prints that line.
/// </remarks>
public sealed class SecretInBundle : LintRule
{
    private const string Consequence = "so it would also be in the generated files and in Git";
    private const int MaxLines = 10;

    public const string Rule = "secret-in-bundle";
    public const string FalseAlarm = "If it is no secret, add `# consulgen:ignore secret-in-bundle REASON` here.";

    /// <summary>Reports the secrets in the team's own files and commands, as each host gets them.</summary>
    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        foreach (var (span, name, text, help) in ListTexts(topology))
            if (DescribeLines(SecretSearch.Find(text)) is { } lines)
                report(span, $"A secret is in plain text in {lines} of {name}, {Consequence}.", $"{help} {FalseAlarm}");
    }

    /// <summary>
    /// Returns the check that searches the bundle for the secrets that no other finding is about, from whichever key
    /// they come. Null if there are none.
    /// </summary>
    public static IFileCheck? CreateSearch(Topology topology, List<WrittenSecret> written, FindingBag findings)
    {
        if (written.Count == 0)
            return null;
        var reported = findings.Findings.Where(f => f.Rule == "plaintext-secret");
        var reportedLines = reported.Select(f => LineOf(f.Span)).ToHashSet();
        var checkedTexts = ListTexts(topology).Select(own => own.Text).Concat(topology.KvPairs.Select(p => p.Value));
        var known = checkedTexts.SelectMany(SecretSearch.Find).Select(secret => secret.Text).ToHashSet();
        var wanted = written.FindAll(s => !known.Contains(s.Match.Text) && !reportedLines.Contains(LineOf(s.Span)));
        return wanted.Count == 0 ? null : new BundleSearch(wanted, known);

        static (SourceText?, int) LineOf(SourceSpan span) => (span.Source, span.Line);
    }

    /// <summary>Such as "line 3" or "lines 3, 7". Null if there is no secret.</summary>
    public static string? DescribeLines(IEnumerable<SecretMatch> secrets) =>
        secrets.Select(secret => secret.Line).Distinct().Take(MaxLines + 1).ToList() switch
        {
            [] => null,
            [var line] => $"line {line}",
            var lines => $"lines {string.Join(", ", lines.Take(MaxLines))}{(lines.Count > MaxLines ? ", …" : "")}",
        };

    private static IEnumerable<OwnText> ListTexts(Topology topology) =>
        topology.Managed.Hosts.SelectMany(host => ListTexts(host, topology)).Distinct();

    private static IEnumerable<OwnText> ListTexts(Host host, Topology topology)
    {
        foreach (var (file, text) in topology.GetCustomFiles(host))
            yield return new(
                file.Span,
                $"the file `{file.Name}`",
                text,
                "Remove this entry, and put the file on the host with your own tools."
            );
        if (host is not Agent agent)
            yield break;
        if (agent.Apps.Any(app => app.Settings["files"] is not null))
            foreach (var own in AppFile.ListFor(agent, topology).Where(file => file.IsOwn))
                yield return new(
                    own.App.Span,
                    $"the app's file `{Path.GetFileName(own.File.Path)}`",
                    own.File.Content.Text,
                    "Let the app read the secret from another file, which you put on the host with your own tools."
                );
        if (agent.ActiveBackup is { After.IsEmpty: false } backup)
            yield return new(
                backup.SpanOf("after"),
                "`backup.after`",
                string.Join(' ', backup.After),
                "Let the command read the secret from a file that you put on the host, such as with `curl --netrc`."
            );
    }

    /// <summary>A text of the team that goes into the bundle unchanged.</summary>
    private sealed record OwnText(SourceSpan Span, string Name, string Text, string Help);
}
