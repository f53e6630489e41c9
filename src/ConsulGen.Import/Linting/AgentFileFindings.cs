using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Adapts findings for people who have agents' files, and no inventory.</summary>
public static class AgentFileFindings
{
    /// <summary>Combines the findings of hosts that repeat a mistake, and chooses the help for files.</summary>
    internal static ImmutableArray<Finding> Adapt(ImmutableArray<Finding> findings, ImmutableArray<ImportedHost> hosts)
    {
        var ownValues = hosts.SelectMany(h => (string[])[h.Name, h.Address]).ToHashSet(StringComparer.Ordinal);
        var owners = hosts
            .SelectMany(host => host.Found.Files, (host, file) => (file.Path, Host: host))
            .ToLookup(pair => pair.Path, pair => pair.Host);
        var mistakes =
            from finding in findings
            group finding by (finding.Span.Path, Mistake: Identify(finding)) into inFile
            // A file can have the same mistake twice. The index keeps these apart, so only findings of different files
            // are combined.
            from item in inFile.Index()
            group item.Item by (inFile.Key.Mistake, item.Index);
        var first = mistakes.ToDictionary(same => same.First(), Merge);
        return [.. findings.Where(first.ContainsKey).Select(f => first[f])];

        // Two files have the same mistake if it is at the same text, for agents of one datacenter and version.
        (FindingIdentity, string?) Identify(Finding finding)
        {
            var text = finding.Span.Text.Trim('"');
            var host = owners[finding.Span.Path].FirstOrDefault();
            var place = $"{host?.Datacenter} {host?.Consul.Text("version")} {(ownValues.Contains(text) ? "" : text)}";
            // Each host's file can have its own copy of a finding about that host.
            if (finding.Subject.Hosts.Length == 1)
                finding = finding with { Subject = finding.Subject with { Hosts = [] } };
            // Parsers don't set `Condition`, so compare their messages.
            return (finding.IdentifyAt(place), RuleCatalog.All[finding.Rule] is LintRule ? null : finding.Message);
        }
    }

    /// <summary>The help for files. They have Consul's keys at the top, and not below <c>agent</c>.</summary>
    public static string? ChooseHelp(string? help, string? fileHelp) =>
        fileHelp ?? help?.Replace("`agent.", "`", StringComparison.Ordinal);

    /// <summary>A finding about several hosts is in no group with others, and keeps its facts.</summary>
    private static Finding Merge(IEnumerable<Finding> equal) =>
        equal.Skip(1).Any()
            ? Finding.Combine(equal, finding => new Fact(finding.Span), Combine)
            : equal.First().Change(finding => Combine([finding]));

    private static Finding Combine(List<Finding> equal)
    {
        var first = equal[0];
        var others = equal.Skip(1).Select(f => f.Span.Path).ToList();
        var more = others.Count > 1 ? $" and {Quantity.Format(others.Count - 1, "other file")}" : "";
        return first with
        {
            Message = others is [var next, ..] ? $"{first.Message} The same applies to {next}{more}." : first.Message,
            Help = ChooseHelp(first.Help, first.FileHelp),
        };
    }
}
