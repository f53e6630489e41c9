using System.Xml.Linq;

namespace ConsulGen.Tests.Docs;

/// <summary>
/// <c>packaging/consulgen.cdx.json</c> lists the libraries in the program, for vulnerability scanners. CycloneDX 1.5.
/// </summary>
public class BillOfMaterialsTests
{
    private const string Bill = "packaging/consulgen.cdx.json";

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n" };

    [Fact]
    public void names_the_packages_that_are_linked() =>
        Golden.CheckFile(Repository.PathOf(Bill), Expected().ToJsonString(Indented) + "\n");

    private static JsonObject Expected()
    {
        var version = XDocument.Load(Repository.PathOf("Directory.Build.props")).Descendants("Version").Single().Value;
        var own = Component("application", "consulgen", version);
        own["licenses"] = Licenses("MIT");
        return new JsonObject
        {
            ["bomFormat"] = "CycloneDX",
            ["specVersion"] = "1.5",
            ["version"] = 1,
            ["metadata"] = new JsonObject { ["component"] = own },
            ["components"] = new JsonArray([.. LinkedPackage.All.Select(Library)]),
        };
    }

    private static JsonObject Library(LinkedPackage package)
    {
        var library = Component("library", package.Name, package.Version);
        library["purl"] = $"pkg:nuget/{package.Name}@{package.Version}";
        library["licenses"] = Licenses(
            package.Metadata("license") is { } license && license.Attribute("type")?.Value == "expression"
                ? license.Value
                : "MIT"
        );
        library["hashes"] = new JsonArray(
            new JsonObject
            {
                ["alg"] = "SHA-512",
                ["content"] = Convert.ToHexStringLower(Convert.FromBase64String(package.Hash)),
            }
        );
        return library;
    }

    private static JsonObject Component(string type, string name, string version) =>
        new()
        {
            ["type"] = type,
            ["bom-ref"] = $"{name}@{version}",
            ["name"] = name,
            ["version"] = version,
        };

    /// <summary>Packages with a license file have the MIT license, which <see cref="CopyrightTests"/> checks.</summary>
    private static JsonArray Licenses(string id) =>
        new(new JsonObject { ["license"] = new JsonObject { ["id"] = id } });
}
