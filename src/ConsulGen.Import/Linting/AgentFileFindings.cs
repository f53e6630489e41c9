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
        var first = mistakes.ToDictionary(same => same.First(), Combine);
        return [.. findings.Where(first.ContainsKey).Select(f => first[f])];

        // Two files have the same mistake if it is at the same text, for agents of one datacenter and version.
        (FindingIdentity, string?) Identify(Finding finding)
        {
            var text = finding.Span.Text.Trim('"');
            var host = owners[finding.Span.Path].FirstOrDefault();
            var place = $"{host?.Datacenter} {host?.Consul.Text("version")} {(ownValues.Contains(text) ? "" : text)}";
            // A reader has no conditions, so only its exact repeats are combined.
            return (finding.IdentifyAt(place), finding.Condition == 0 ? finding.Message : null);
        }
    }

    /// <summary>The help for files. They have Consul's keys at the top, and not below <c>agent</c>.</summary>
    public static string? ChooseHelp(string? help, string? fileHelp) =>
        fileHelp ?? help?.Replace("`agent.", "`", StringComparison.Ordinal);

    private static Finding Combine(IEnumerable<Finding> equal)
    {
        var first = equal.First();
        var others = equal.Skip(1).Select(f => f.Span.Path).ToList();
        var more = others.Count > 1 ? $" and {Quantity.Format(others.Count - 1, "other file")}" : "";
        return first with
        {
            Message = others is [var next, ..] ? $"{first.Message} The same applies to {next}{more}." : first.Message,
            Help = ChooseHelp(first.Help, first.FileHelp),
        };
    }
}
