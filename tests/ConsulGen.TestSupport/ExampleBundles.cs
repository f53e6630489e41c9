namespace ConsulGen.Tests.Support;

/// <summary>The bundles of all inventories in <c>inventories/</c>. <c>output/</c> has only some of them.</summary>
internal static class ExampleBundles
{
    private static readonly Lazy<string> Root = new(() =>
    {
        var directory = Path.Join(AppContext.BaseDirectory, "examples");
        foreach (var name in Repository.Inventories)
            new BundleWriter(directory).Write(Inputs.Built(Compile(name), vendor: true), force: true);
        return directory;
    });

    public static Bundle Build(string name) => Inputs.Built(Compile(name));

    /// <summary>Where a file is on the disk. The first call writes all bundles, vendored, beside the tests.</summary>
    /// <param name="path">Begins with the name of a bundle, such as <c>mesh/hosts</c>.</param>
    public static string PathOf(string path = "") => Path.Join(Root.Value, path);

    private static Compilation Compile(string name)
    {
        var yaml = File.ReadAllText(Repository.PathOf($"inventories/{name}.yml"));
        var input = InventoryFiles.FromText($"{name}.yml", yaml) with { ParentName = "inventories" };
        return InventoryCompiler.Compile(input);
    }
}
