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
        // Without a name of their own, inventories are named after their file. That isn't a change of the name.
        var name = next == "-" ? before.DefaultName : after.DefaultName;
        var compiling = Task.Run(() => InventoryCompiler.Compile(before with { DefaultName = name }));
        var compiled = InventoryCompiler.Compile(after with { DefaultName = name });
        return new InventoryPair(compiling.GetAwaiter().GetResult(), compiled);
    }
}
