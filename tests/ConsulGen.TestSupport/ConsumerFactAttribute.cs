namespace ConsulGen.Tests.Support;

/// <summary>A test that needs installed programs. It is skipped with a message if one is missing.</summary>
internal sealed class ConsumerFactAttribute : FactAttribute, IDeclaresPrograms
{
    public ConsumerFactAttribute(params string[] programs) => (Declared, Skip) = (programs, Programs.Missing(programs));

    public IReadOnlyList<string> Declared { get; }
}

/// <summary>A theory that needs installed programs. It is skipped with a message if one is missing.</summary>
internal sealed class ConsumerTheoryAttribute : TheoryAttribute, IDeclaresPrograms
{
    public ConsumerTheoryAttribute(params string[] programs) =>
        (Declared, Skip) = (programs, Programs.Missing(programs));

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
