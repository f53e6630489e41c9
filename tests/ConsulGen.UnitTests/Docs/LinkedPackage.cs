using System.Xml.Linq;

namespace ConsulGen.Tests.Docs;

/// <summary>A package in the program, from the files that the build writes.</summary>
/// <param name="Hash">The SHA-512 of its content in Base64, as in a lock file.</param>
internal sealed record LinkedPackage(string Name, string Version, string Hash)
{
    /// <summary>Sorted by name.</summary>
    public static IReadOnlyList<LinkedPackage> All { get; } = Read();

    public string DirectoryPath =>
        Path.Join(
            Environment.GetEnvironmentVariable("NUGET_PACKAGES") is { Length: > 0 } directory
                ? directory
                : Path.Join(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages"),
            Name.ToLowerInvariant(),
            Version
        );

    /// <summary>A field of its nuspec file.</summary>
    public XElement? Metadata(string name) =>
        XDocument
            .Load(Path.Join(DirectoryPath, Name.ToLowerInvariant() + ".nuspec"))
            .Descendants()
            .SingleOrDefault(e => e.Name.LocalName == name);

    private static List<LinkedPackage> Read()
    {
        using var dependencies = JsonDocument.Parse(
            File.ReadAllText(Path.Join(AppContext.BaseDirectory, "consulgen.deps.json"))
        );
        var packages = dependencies
            .RootElement.GetProperty("libraries")
            .EnumerateObject()
            .Where(l => l.Value.GetProperty("type").GetString() == "package")
            .ToDictionary(l => l.Name, l => l.Value.GetProperty("sha512").GetString() ?? "", StringComparer.Ordinal);
        return
        [
            .. dependencies
                .RootElement.GetProperty("targets")
                .EnumerateObject()
                .Single()
                .Value.EnumerateObject()
                .Where(l => packages.ContainsKey(l.Name) && l.Value.TryGetProperty("runtime", out _))
                .Select(l => new LinkedPackage(
                    l.Name.Split('/')[0],
                    l.Name.Split('/')[1],
                    packages[l.Name]["sha512-".Length..]
                ))
                .OrderBy(l => l.Name, StringComparer.OrdinalIgnoreCase),
        ];
    }
}
