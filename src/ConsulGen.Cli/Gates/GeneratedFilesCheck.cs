using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Compares an inventory with its bundle and its committed secrets, for <c>build --check</c> and <c>check</c>.
/// </summary>
/// <param name="output">The directory of the bundles.</param>
internal sealed class GeneratedFilesCheck(
    SecretsArguments secrets,
    string output,
    bool allowsDowngrade,
    CliContext context
)
{
    private const int MaxPatterns = 5;

    private string BundleDirectory => $"{output.TrimEnd('/')}/{secrets.Topology.Name}";

    /// <summary>Returns the problem to fix first, or null if everything is up to date.</summary>
    /// <param name="bundle">Null to compare only the secrets.</param>
    /// <param name="onFile">Gets each file of the bundle, on several threads.</param>
    /// <exception cref="InputException">A link leads out of the repository.</exception>
    /// <exception cref="BundleWriteException">The bundle's directory can't be read.</exception>
    public GateProblem? FindOutdated(Bundle? bundle, Action<BundleFile>? onFile = null)
    {
        SecretsInGit.NoteOtherDirectory(secrets, context);
        if (bundle is null)
            return CheckSecrets();

        LinkPolicy.Check(output);
        context.Progress.Begin("Comparing file");
        var checkingSecrets = Task.Run(CheckSecrets);
        var writer = new BundleWriter(output, context.Git, file =>
        {
            context.Progress.Count();
            onFile?.Invoke(file);
        });
        var changes = writer.Compare(bundle);
        var secretsProblem = checkingSecrets.GetAwaiter().GetResult();
        // An equal manifest has this version, and parsing a large one takes time.
        if (changes.IsUpToDate)
            return secretsProblem;
        // The command that updates the secrets also builds the bundle.
        return CheckVersion() ?? secretsProblem ?? Describe(changes);
    }

    /// <summary>Compares only the bundle. Returns null if it is up to date.</summary>
    /// <inheritdoc cref="FindOutdated" path="/exception"/>
    /// <param name="onFile">Gets each file of the bundle, on several threads.</param>
    public GateProblem? FindOutdatedBundle(Bundle bundle, Action<BundleFile>? onFile = null)
    {
        LinkPolicy.Check(output);
        var changes = new BundleWriter(output, context.Git, onFile).Compare(bundle);
        return changes.IsUpToDate ? null : Describe(changes);
    }

    private GateProblem? CheckVersion() =>
        VersionPin.FindConflict(BundleDirectory, allowsDowngrade) is { } conflict
            ? new(GateRule.BundleFromNewerVersion, conflict.Message, conflict.Advice)
            : null;

    private GateProblem? CheckSecrets()
    {
        if (new SecretLeaks(context).FindLeak(secrets, output) is var (message, advice))
            return new(GateRule.SecretsInPlainText, message, advice);
        if (!SecretsInGit.IsCommitted(secrets.Directory, secrets.Inventory, context.Git))
            return null;
        SecretsInGit.CheckLinks(secrets.Directory, secrets.Inventory, context.Git);
        var directory = new LocalDirectory(secrets.Directory);
        var keepsUnused = secrets.KeepsUnused(context.Git);
        var problems = SecretsChecker.CheckAgainstInventory(secrets.Topology, directory, keepsUnused);
        if (problems.Count == 0)
            return null;
        return new(GateRule.SecretsOutdated, $"{secrets.Directory} is out of date.", "Run:")
        {
            Command = secrets.FormatPrepareCommand(output),
            Details = [.. SecretsReport.DescribeProblems(problems)],
        };
    }

    private GateProblem Describe(BundleChanges changes)
    {
        List<string> command = ["consulgen", "build", secrets.Inventory];
        if (output != CommandOptions.DefaultOutput)
            command.AddRange("-o", output);
        var advice = "Run:";
        if (changes.ListForeignFiles().Count > 0)
        {
            advice = "No build wrote the foreign files. To delete them, run:";
            command.Add("--force");
        }

        var missing = changes.Changes.Where(change => change.Kind == ChangeKind.Added).Select(PathOf).ToList();
        if (DescribeIgnorePatterns(missing) is [_, ..] patterns)
        {
            var causes = string.Join(" and ", patterns.Take(MaxPatterns));
            advice = $"Git ignores missing files because of {causes}. Make an exception for the bundle there, "
                + $"or you can't commit them. {advice}";
        }

        var count = Quantity.Format(changes.Changes.Length, "file differs", "files differ");
        return new(GateRule.BundleOutdated, $"{BundleDirectory} is out of date: {count}.", advice)
        {
            Command = Shell.Line([.. command]),
            Details = [.. changes.Changes.Select(change => $"{PlanText.Describe(change.Kind),-8} {PathOf(change)}")],
        };
    }

    /// <summary>Describes each pattern that keeps one of the files out of Git, with its position.</summary>
    private List<string> DescribeIgnorePatterns(List<string> paths)
    {
        try
        {
            var matches = paths.Count == 0 ? null : context.Git.FindRepository(paths[0])?.FindIgnored(paths);
            return [.. (matches ?? []).Select(m => $"the pattern `{m.Pattern}` at `{m.Position}`").Distinct()];
        }
        catch (InputException)
        {
            // This is only advice for a check that fails anyway.
            return [];
        }
    }

    private string PathOf(BundleChange change) => $"{BundleDirectory}/{change.Path}";
}
