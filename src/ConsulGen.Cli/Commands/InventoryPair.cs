namespace ConsulGen.Cli.Commands;

/// <summary>The two inventories that <c>plan</c> and <c>transition</c> compare.</summary>
internal sealed record InventoryPair(Compilation Old, Compilation New)
{
    /// <exception cref="InputException">Both are standard input, or one can't be read.</exception>
    public static InventoryPair Compile(string old, string next, CliContext context)
    {
        if (old == "-" && next == "-")
            throw new InputException("Only one of the inventories can come from standard input.");
        var before = InventoryInput.Read(old, context);
        var after = InventoryInput.Read(next, context);
        // An inventory without a name is named after its file. Give both inventories the same default name, so that two
        // file names don't look like a renamed cluster.
        var name = next == "-" ? before.DefaultName : after.DefaultName;
        var options = new CompileOptions { Lint = false };
        var compiling = Task.Run(() => InventoryCompiler.Compile(before with { DefaultName = name }, options));
        var compiled = InventoryCompiler.Compile(after with { DefaultName = name });
        return new InventoryPair(compiling.GetAwaiter().GetResult().AsOldVersion(compiled), compiled);
    }
}
