using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Matches findings with a baseline of format 2, whose entries are <c>FILE: RULE: MESSAGE</c>. The wording can have
/// changed since, so an entry also matches a finding of its file and rule that names the same things.
/// </summary>
/// <param name="left">How many more findings each entry hides. Each match decreases it.</param>
internal sealed partial class MessageMatcher(Dictionary<string, int> left, BaselineKeys keys)
{
    /// <summary>Returns the findings that no entry hides.</summary>
    public List<Compilation> Apply(IEnumerable<Compilation> compilations)
    {
        // An entry belongs to the finding with its exact wording, if there is one.
        var unmatched = compilations.Select(c => c with { Findings = c.Findings.RemoveAll(ConsumeExact) }).ToList();
        return unmatched.ConvertAll(RemoveReworded);
    }

    private bool ConsumeExact(Finding finding) =>
        Baseline.TryConsume(left, keys.FormatPrefix(finding) + NormalizeMessage(finding));

    private Compilation RemoveReworded(Compilation compilation)
    {
        var hosts = ((compilation as ResolvedInput)?.Topology.Hosts ?? []).Select(host => host.Name).ToHashSet();
        var entries = new Dictionary<string, List<(string Text, HashSet<string> Names)>>();
        return compilation with { Findings = compilation.Findings.RemoveAll(ConsumeReworded) };

        bool ConsumeReworded(Finding finding)
        {
            var prefix = keys.FormatPrefix(finding);
            var names = ListNames(NormalizeMessage(finding), hosts);
            // New wording can name more or fewer things, but no others.
            return entries
                .GetOrAdd(prefix, ListEntries)
                .Any(entry =>
                    (entry.Names.IsSubsetOf(names) || names.IsSubsetOf(entry.Names))
                    && Baseline.TryConsume(left, entry.Text)
                );
        }

        List<(string Text, HashSet<string> Names)> ListEntries(string prefix) =>
            [
                .. from entry in left
                where entry.Value > 0 && entry.Key.StartsWith(prefix, StringComparison.Ordinal)
                select (entry.Key, ListNames(entry.Key[prefix.Length..], hosts)),
            ];
    }

    /// <summary>Quoted words, hosts, addresses, versions, and names such as dc1. Counts and dates vary.</summary>
    private static HashSet<string> ListNames(string message, HashSet<string> hosts) =>
        [
            .. from word in Word().Matches(message)
            let text = word.Groups["word"].Value
            where word.Length > text.Length || hosts.Contains(text) || NumberedName().IsMatch(text)
            select text,
        ];

    /// <summary>The message without what depends on line numbers and on the current directory.</summary>
    private static string NormalizeMessage(Finding finding)
    {
        var path = finding.Span.Path;
        var directory = path[..(path.LastIndexOf('/') + 1)];
        var message =
            directory.Length == 0
                ? finding.Message
                : Regex.Replace(finding.Message, Regex.Escape(directory) + "(?=[^/:]+:[0-9]+:[0-9]+)", "");
        return Position().Replace(message, "*");
    }

    [GeneratedRegex("""["`](?<word>[^"`]+)["`]|(?<word>\w+([.-]\w+)*)""", RegexOptions.CultureInvariant)]
    private static partial Regex Word();

    [GeneratedRegex(@"[a-z].*[0-9]|[0-9]+\.[0-9]+\.[0-9]", RegexOptions.CultureInvariant)]
    private static partial Regex NumberedName();

    [GeneratedRegex("[0-9]+:[0-9]+|line [0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex Position();
}
