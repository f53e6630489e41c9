namespace ConsulGen.Tests.Support;

/// <summary>For real programs: the bundles of <c>inventories/</c>, and the case without defaults.</summary>
internal static class ExampleBundles
{
    private const string NoDefaults = "no-defaults";

    private static readonly Lazy<string> Root = new(() =>
    {
        var directory = Path.Join(AppContext.BaseDirectory, "examples");
        using var otherProcessesWait = WaitForLock($"{directory}.lock");
        foreach (var name in Names)
            new BundleWriter(directory, new()).Write(Inputs.Built(Compile(name), vendor: true), force: true);
        return directory;
    });

    public static IEnumerable<string> Names => Repository.Inventories.Append(NoDefaults);

    public static Bundle Build(string name) => Inputs.Built(Compile(name));

    /// <summary>Where a file is on the disk. The first call writes all bundles, vendored, beside the tests.</summary>
    /// <param name="path">Begins with the name of a bundle, such as <c>mesh/hosts</c>.</param>
    public static string PathOf(string path = "") => Path.Join(Root.Value, path);

    public static Compilation Compile(string name)
    {
        var yaml =
            name == NoDefaults
                ? TrustedNetwork.Declare(Cases.Inventory("emit", name))
                : File.ReadAllText(Repository.PathOf($"inventories/{name}.yml"));
        var input = InventoryFiles.FromText($"{name}.yml", yaml) with { ParentName = "inventories" };
        return InventoryCompiler.Compile(input);
    }

    /// <summary>CI and the labs run several test processes, and a second build of a bundle fails at once.</summary>
    private static LockFile WaitForLock(string path)
    {
        while (true)
        {
            if (LockFile.TryTake(path) is { } taken)
                return taken;
            Thread.Sleep(100);
        }
    }
}
