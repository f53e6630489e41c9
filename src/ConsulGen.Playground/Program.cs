using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("browser")]

namespace ConsulGen.Playground;

/// <summary>
/// What the page calls. It first passes the inventory to <see cref="Check"/>. The other methods use the last one.
/// Results are JSON, unless they say otherwise.
/// </summary>
internal static partial class Program
{
    private static Compilation? _inventory;
    private static Compilation? _oldInventory;
    private static Bundle? _bundle;

    private static Compilation Inventory => _inventory ?? throw new InvalidOperationException("Check must run first");

    /// <summary>Of the last text that was valid YAML, so that completion works while a line is half typed.</summary>
    private static InventoryView? _view;

    private static void Main() { }

    /// <summary>Loads what only inventories with mistakes need, so that the first mistake takes no longer.</summary>
    [JSExport]
    internal static void Prepare() => Compile("inventory", "unknown: true");

    /// <param name="name">Of the file, without <c>.yml</c>.</param>
    /// <returns>The findings as <c>consulgen lint --format json</c> prints them.</returns>
    [JSExport]
    internal static string Check(string name, string text)
    {
        _inventory = Compile(name, text);
        _bundle = null;
        if (_inventory.Topology is { } topology)
            _view = new InventoryView(_inventory, topology);
        using var output = new StringWriter();
        new JsonFormat().Write([_inventory], output);
        return output.ToString();
    }

    /// <param name="name">A rule or a risk.</param>
    /// <returns>Markdown: why it matters, and for a risk, the safe way.</returns>
    [JSExport]
    internal static string Explain(string name)
    {
        var page = RuleCatalog.Page(name) ?? RiskCatalog.Page(name) ?? "";
        var sections = page.Split("\n## ").Where(s => s.Split(' ')[0] is "Why" or "Safe");
        return string.Concat(sections.Select(s => $"## {s}\n"));
    }

    /// <param name="line">From 1, as <paramref name="column"/>.</param>
    [JSExport]
    internal static string Complete(string text, int line, int column)
    {
        var place = CursorPosition.At(new SourceText("", text), line, column);
        var completions =
            from completion in place is null ? [] : Completions.At(_view, place)
            select new JsonObject
            {
                ["label"] = completion.Label,
                ["type"] = completion.Type,
                ["description"] = completion.Description,
                ["key"] = completion.IsKey,
                ["deprecated"] = completion.IsDeprecated,
                ["column"] = completion.Replaced.Column,
                ["length"] = completion.Replaced.Length,
                ["text"] = completion.Text,
            };
        return new JsonObject { ["completions"] = JsonText.List(completions) }.ToJsonString();
    }

    /// <returns>Markdown with the place of its word, or an empty object.</returns>
    [JSExport]
    internal static string Hover(int line, int column)
    {
        var source = Inventory.Sources[0];
        var place = CursorPosition.At(source, line, column);
        if (place is null || HoverText.Create(_view, source.Path, Inventory.Findings, place) is not { } text)
            return "{}";
        var hover = new JsonObject { ["text"] = text, ["column"] = place.Word.Column, ["length"] = place.Word.Length };
        return hover.ToJsonString();
    }

    /// <returns>SVG. Empty if the inventory isn't valid YAML.</returns>
    [JSExport]
    internal static string Draw() =>
        Inventory.Topology is { } topology ? SvgDiagram.Write(TopologyDiagram.FromTopology(topology)) : "";

    /// <returns>
    /// The files of the bundle without their content, and the templates that are missing. No files if the inventory has
    /// errors.
    /// </returns>
    [JSExport]
    internal static string Build()
    {
        _bundle = Inventory.Build();
        var files = _bundle?.Index().Files.Select(f => new JsonObject { ["path"] = f.Path, ["part"] = f.Part });
        return new JsonObject
        {
            ["name"] = _bundle?.Name,
            ["files"] = JsonText.List(files ?? []),
            ["templates"] = JsonText.List(MissingTemplates()),
        }.ToJsonString();
    }

    /// <summary>The template files that the inventory names. A browser can't read them.</summary>
    private static IEnumerable<string> MissingTemplates() =>
        from host in Inventory.Topology?.Managed.Hosts ?? []
        from file in host.CustomFiles
        where !file.IsInline
        group file by file.Source.Text into files
        orderby files.Key
        select files.Key;

    /// <param name="part">From <see cref="Build"/>, which must run first.</param>
    /// <returns>The text of a file.</returns>
    [JSExport]
    internal static string Read(string path, int part) =>
        _bundle is null ? ""
        : part == BundleIndex.PartOfManifest ? _bundle.Index().Manifest.Text
        : _bundle.Part(part).First(f => f.Path == path).Text;

    /// <returns>The bundle as a ZIP archive. Empty before <see cref="Build"/>.</returns>
    [JSExport]
    internal static byte[] Pack() => _bundle is null ? [] : BundleArchive.Create(_bundle);

    /// <param name="name">Of the old inventory's file, without <c>.yml</c>.</param>
    /// <param name="text">The inventory that the cluster runs. The new one is that of <see cref="Check"/>.</param>
    [JSExport]
    internal static string Plan(string name, string text)
    {
        if (_oldInventory?.Sources[0] is not { } source || source.Text != text)
            _oldInventory = Compile(name, text);
        var settings = new PlanSettings { InventoryPath = name + ".yml" };
        return Planner.CreatePlan(_oldInventory, Inventory, settings) is { } plan
            ? PlanJson.Create(plan).ToJsonString()
            : "{}";
    }

    private static Compilation Compile(string name, string text) =>
        Compilation.Run([new SourceText(name + ".yml", text)], name);
}
