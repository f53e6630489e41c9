using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>Describes the changes and problems of secrets.</summary>
internal static class SecretsReport
{
    /// <summary>More names or problems than this are only counted.</summary>
    private const int MaxNames = 4;
    public const int MaxProblems = 10;

    /// <summary>Each kind of change in a line, such as <c>("created", "certificate of web1")</c>.</summary>
    public static IEnumerable<(string Action, string Subject)> Describe(IEnumerable<SecretChange> changes)
    {
        foreach (var group in changes.GroupBy(c => c with { Name = "" }, c => c.Name))
        {
            var (cluster, action, kind, _, reason) = group.Key;
            var what = NameSubject(kind, [.. group]);
            var place = cluster == "" ? "" : $" in {cluster}";
            var verb = action == SecretAction.TakenOver ? "taken over" : action.ToString().ToLowerInvariant();
            yield return (verb, $"{what}{place}{(reason is null ? "" : $": {reason}")}");
        }
    }

    /// <param name="names">The name of a secret that belongs to the whole cluster is empty.</param>
    private static string NameSubject(string kind, List<string> names)
    {
        if (names[0] == "")
            return kind;
        return names.Count <= MaxNames ? $"{kind} of {string.Join(", ", names)}" : Quantity.Format(names.Count, kind);
    }

    public static void PrintChanges(IEnumerable<SecretChange> changes, CliContext context)
    {
        foreach (var (action, subject) in Describe(changes))
            context.Out.WriteLine($"{action,-10}  {subject}");
        context.Out.Flush();
    }

    public static void NoteUnused(SecretsStatus status, SecretsArguments arguments, CliContext context)
    {
        if (status.Unused.Count == 0)
            return;
        context.Note(
            $"These secrets stay until `apply` deploys their removal: {HostNames.Short(status.Unused)}. To delete them "
                + $"now, run: {arguments.FormatCommand("secrets", "--drop-previous", SecretsRequest.Unused)}"
        );
    }

    /// <summary>The command that repairs what a check has found. Null if that takes more than an update.</summary>
    /// <param name="options">Further options for that command.</param>
    public static string? SuggestUpdate(
        IReadOnlyList<SecretsProblem> problems,
        SecretsArguments arguments,
        CliContext context,
        params string[] options
    )
    {
        var stored = arguments.Open(vault: null);
        if (!stored.Directory.Has(SecretFiles.Index) && !stored.Directory.ListDirectories().Any())
            return arguments.Topology.IsImported
                ? $"Take over the cluster's secrets: {arguments.FormatCommand("secrets", "--from", "DIRECTORY")}"
                : $"If the cluster never ran, create its secrets: {arguments.FormatCommand("secrets")} --new-cluster";
        if (!problems.All(problem => problem.IsFixedByUpdate))
            return null;
        if (!stored.HasPlainCluster(arguments.Topology) && arguments.FindVault(context) is null)
            options = [.. options, "--vault-password-file", "FILE"];
        return $"To update the secrets, run: {arguments.FormatCommand("secrets", options)}";
    }

    /// <summary>A wrong argument ends the command with <see cref="ExitCode.Usage"/>, as in all commands.</summary>
    public static void ThrowIfUsageError(IEnumerable<SecretsProblem> problems)
    {
        if (problems.FirstOrDefault(problem => problem.IsUsageError) is { } error)
            throw new InputException(error.Message);
    }

    /// <summary>The lines of the first problems.</summary>
    public static IEnumerable<string> DescribeProblems(IEnumerable<SecretsProblem> all)
    {
        var problems = all.Select(problem => problem.Message).Distinct().ToList();
        var lines = problems.Take(MaxProblems).SelectMany(problem => problem.Split('\n'));
        return problems.Count > MaxProblems ? lines.Append($"And {problems.Count - MaxProblems} more.") : lines;
    }
}
