namespace ConsulGen.Tests.Support;

/// <summary>
/// A test that needs Node packages. <c>.ci/install</c> adds them, and the test is skipped without them.
/// </summary>
internal sealed class NodeFactAttribute : FactAttribute, IDeclaresPrograms
{
    public NodeFactAttribute() =>
        Skip =
            Programs.Find("node") is not null && Directory.Exists(Path.Join(Modules, "node_modules"))
                ? null
                : "no packages of Node: see tests/node";

    public IReadOnlyList<string> Declared => ["node"];

    public static string Modules { get; } = Repository.PathOf("artifacts/node");
}
