using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Lets a rule state a fact for each host. The report words those that nothing hides as one finding.</summary>
internal static class HostReports
{
    /// <summary>Reports nothing if there is no host.</summary>
    /// <param name="locate">The line that is wrong for a host.</param>
    /// <param name="message">Words the finding for some of the hosts.</param>
    /// <inheritdoc cref="LintRule.Report" path="/param"/>
    public static void ForHosts<T>(
        this LintRule.Report report,
        IEnumerable<T> hosts,
        Func<T, SourceSpan> locate,
        Func<HostList<T>, string> message,
        Func<HostList<T>, string> help,
        string? fileHelp = null,
        bool isAlwaysOn = false,
        string? condition = null
    )
        where T : Host
    {
        ImmutableArray<Fact> facts =
            [.. hosts.Select(host => new Fact(locate(host), host.Name, host.Datacenter) { Detail = host })];
        if (facts.IsEmpty)
            return;
        var (text, advice) = Word(facts);
        report(
            facts[0].Span,
            text,
            advice,
            isAlwaysOn: isAlwaysOn,
            fileHelp: fileHelp,
            condition: condition,
            hosts: new StatedFacts(facts, Word)
        );

        (string, string) Word(ImmutableArray<Fact> shown)
        {
            var list = new HostList<T>([.. shown.Select(fact => (T)fact.Detail!)]);
            return (message(list), help(list));
        }
    }

    /// <summary>The same, with one help for all hosts.</summary>
    public static void ForHosts<T>(
        this LintRule.Report report,
        IEnumerable<T> hosts,
        Func<T, SourceSpan> locate,
        Func<HostList<T>, string> message,
        string help,
        string? fileHelp = null,
        bool isAlwaysOn = false,
        string? condition = null
    )
        where T : Host => report.ForHosts(hosts, locate, message, _ => help, fileHelp, isAlwaysOn, condition);
}

/// <summary>The facts of a rule's finding, with the function that words them.</summary>
public sealed record StatedFacts(
    ImmutableArray<Fact> Facts,
    Func<ImmutableArray<Fact>, (string Message, string Help)> Word
)
{
    /// <param name="finding">Has the wording for all facts.</param>
    internal Finding AddTo(Finding finding)
    {
        return Place(finding, Facts) with { Facts = Facts, Summarize = Summarize };

        Finding Summarize(ImmutableArray<Fact> some)
        {
            var (message, help) = Word(some);
            return Place(finding with { Message = message, Help = help }, some);
        }
    }

    private static Finding Place(Finding finding, ImmutableArray<Fact> facts) =>
        finding with { Span = facts[0].Span, Subject = new() { Hosts = [.. facts.Select(fact => fact.Host!)] } };
}
