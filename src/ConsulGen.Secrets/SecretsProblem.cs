namespace ConsulGen.Secrets;

/// <summary>A reason why the secrets can't be used or updated. Each operation returns all that it finds.</summary>
/// <param name="Message">Says what is wrong and how to fix it. It can have several lines, and has no secret.</param>
/// <param name="IsUsageError">Whether the request is wrong, and not the stored secrets.</param>
public sealed record SecretsProblem(string Message, bool IsUsageError = false)
{
    /// <summary>Whether an update without further options repairs it. Otherwise, the message says what does.</summary>
    public bool IsFixedByUpdate { get; init; }
}

/// <summary>
/// Ends one step of an operation, such as the update of one certificate. It is the only way to report an error, also
/// for implementations of this library's interfaces. The operation returns it as a <see cref="SecretsProblem"/>.
/// </summary>
public sealed class SecretsException(string message, bool isUsageError = false) : Exception(message)
{
    public SecretsProblem Problem { get; private init; } = new(message, isUsageError);

    internal static SecretsException Outdated(string message) =>
        new(message) { Problem = new(message) { IsFixedByUpdate = true } };

    internal static SecretsException Damaged(string subject, string problem = "is damaged") =>
        new($"{subject} {problem}. Restore it from Git or from a backup.");
}

/// <summary>Runs steps, and continues after one that fails, so that the user sees all problems in one run.</summary>
internal sealed class ProblemCollector
{
    private readonly List<SecretsProblem> _problems = [];

    public IReadOnlyList<SecretsProblem> Problems => _problems;

    public bool HasProblems => _problems.Count > 0;

    public void Run(Action step)
    {
        try
        {
            step();
        }
        catch (SecretsException e)
        {
            _problems.Add(e.Problem);
        }
    }

    /// <returns>The step's result, or the default value if the step fails.</returns>
    public T? Run<T>(Func<T> step)
    {
        T? result = default;
        Run(() => { result = step(); });
        return result;
    }

    public void RunForEach<T>(IEnumerable<T> items, Action<T> step)
    {
        foreach (var item in items)
            Run(() => step(item));
    }
}
