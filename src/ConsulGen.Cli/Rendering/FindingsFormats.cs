namespace ConsulGen.Cli;

/// <summary>All formats. To add one, write a class in this directory, and add a line here.</summary>
internal static class FindingsFormats
{
    private static readonly (string Name, Func<bool, IFindingsFormat> Make)[] All =
    [
        ("text", color => new TextFormat(color)),
        ("json", _ => new JsonFormat()),
        ("sarif", _ => new SarifFormat()),
        ("github", _ => new GitHubFormat()),
        ("gitlab", _ => new GitLabFormat()),
        ("junit", _ => new JUnitFormat()),
    ];

    public static IEnumerable<string> Names => All.Select(f => f.Name);

    /// <summary>The format with this name, or null if there is no such format.</summary>
    public static IFindingsFormat? Find(string name, bool color) =>
        Array.Find(All, f => f.Name == name).Make?.Invoke(color);
}
