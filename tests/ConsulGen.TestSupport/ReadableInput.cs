namespace ConsulGen.Tests.Support;

/// <summary>Most tests expect that their input can be read. These members fail with its findings if it can't.</summary>
internal static class ReadableInput
{
    extension(Compilation compilation)
    {
        public CompiledInventory Compiled => compilation as CompiledInventory ?? throw Describe(compilation);

        public Topology Topology => (compilation as ResolvedInput)?.Topology ?? throw Describe(compilation);

        public Inventory Inventory => compilation.Compiled.Inventory;

        public InventorySource Source => compilation.Compiled.Source;

        public ImmutableArray<SourceText> HostExports => compilation.Compiled.HostExports;

        public DeployedInventory? CompileDeployed(string source) => compilation.Compiled.CompileDeployed(source);

        /// <returns>Null if the input has errors, or can't be read.</returns>
        public Bundle? Build(IDeployEmitter? deploy = null, bool vendor = false, string? output = null) =>
            (compilation as CompiledInventory)?.Build(deploy, vendor, output);
    }

    private static InvalidOperationException Describe(Compilation compilation) =>
        new(string.Join('\n', compilation.Findings.Select(Inputs.Show)));
}
