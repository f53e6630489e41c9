namespace ConsulGen.Tests.Support;

/// <summary>A test that needs installed programs. It is skipped with a message if one is missing.</summary>
internal sealed class ConsumerFactAttribute : FactAttribute, IDeclaresPrograms
{
    public ConsumerFactAttribute(params string[] programs) => (Declared, Skip) = (programs, FindSkipReason(programs));

    /// <summary>Other programs than bash take most of the time of a test run, so only long runs start them.</summary>
    public static string? FindSkipReason(string[] programs) =>
        Programs.Missing(programs) ?? (Fuzz.IsLong || programs is [] or ["bash"] ? null : Fuzz.SkipReason);

    public IReadOnlyList<string> Declared { get; }
}

/// <summary>A theory that needs installed programs. It is skipped with a message if one is missing.</summary>
internal sealed class ConsumerTheoryAttribute : TheoryAttribute, IDeclaresPrograms
{
    public ConsumerTheoryAttribute(params string[] programs) =>
        (Declared, Skip) = (programs, ConsumerFactAttribute.FindSkipReason(programs));

    public IReadOnlyList<string> Declared { get; }
}

/// <summary>A theory that runs with each binary of <see cref="ConsulBinaries"/>.</summary>
internal sealed class ConsulTheoryAttribute : TheoryAttribute, IDeclaresPrograms
{
    /// <param name="programs">Other programs that it needs.</param>
    public ConsulTheoryAttribute(params string[] programs)
    {
        Declared = programs;
        Skip =
            ConsulBinaries.All.Count == 0 ? "no Consul: set CONSUL_BIN or CONSUL_BIN_DIR" : Programs.Missing(programs);
    }

    public IReadOnlyList<string> Declared { get; }
}
