using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Describes the changes and problems of a <see cref="SecretsRun"/>.</summary>
internal static class SecretsReport
{
    /// <summary>More names or problems than this are only counted.</summary>
    private const int MaxNames = 4;
    public const int MaxProblems = 10;

    /// <summary>Each kind of change in a line, such as <c>("created", "certificate of web1")</c>.</summary>
    public static IEnumerable<(string Action, string Subject)> Describe(IEnumerable<SecretsRun.Change> changes)
    {
        foreach (var group in changes.GroupBy(c => c with { Name = "" }, c => c.Name))
        {
            var (cluster, action, kind, _, reason) = group.Key;
            var what =
                group.First() == "" ? kind
                : group.Count() <= MaxNames ? $"{kind} of {string.Join(", ", group)}"
                : Quantity.Format(group.Count(), kind);
            var place = cluster == "" ? "" : $" in {cluster}";
            yield return (action, $"{what}{place}{(reason is null ? "" : $": {reason}")}");
        }
    }

    /// <summary>The lines of the first problems.</summary>
    public static IEnumerable<string> DescribeProblems(SecretsRun run)
    {
        var problems = run.Problems.Distinct().ToList();
        var lines = problems.Take(MaxProblems).SelectMany(problem => problem.Split('\n'));
        return problems.Count > MaxProblems ? lines.Append($"And {problems.Count - MaxProblems} more.") : lines;
    }
}
