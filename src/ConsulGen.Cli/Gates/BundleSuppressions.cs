using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The files of a bundle can't say what their inventory ignores, so <c>lint</c> asks the inventory.</summary>
internal static class BundleSuppressions
{
    /// <summary>An inventory without these keys and comments silences no rule.</summary>
    private static readonly string[] SilencingWords = ["lint", "extends", Suppressions.Mark];

    /// <summary>Removes the findings of the rules that the inventory has silenced. Other files keep all.</summary>
    /// <param name="path">A bundle, or something in it.</param>
    public static Compilation Apply(Compilation files, string path, Profile profile, CliContext context)
    {
        if (!files.Findings.Any(finding => finding.Severity > Severity.Info) || FindInventory(path) is not { } source)
            return files;
        var inventory = Compile(source, profile, context)?.Lint(files.Findings.Select(finding => finding.Rule));
        var reported = inventory?.Findings.Where(f => f.Severity > Severity.Info).Select(f => f.Rule) ?? [];
        var silenced = inventory?.Suppressed.Select(f => f.Rule).Except(reported) ?? [];
        var rules = silenced.Intersect(files.Findings.Select(finding => finding.Rule)).ToList();
        if (rules.Count > 0)
            context.Note($"Not shown, because {source} ignores them: {string.Join(", ", rules)}");
        return files with { Findings = files.Findings.RemoveAll(finding => rules.Contains(finding.Rule)) };
    }

    /// <summary>The inventory that the manifest above a path names. Null unless it is beside the bundles.</summary>
    private static string? FindInventory(string path)
    {
        for (var bundle = Path.GetFullPath(path); bundle is not null; bundle = Path.GetDirectoryName(bundle))
        {
            if (Path.GetFileName(bundle) is not [_, ..] name || !Directory.Exists(Path.Join(bundle, "hosts")))
                continue;
            if (EarlierBuilds.ReadHeaders(bundle) is not [{ Inventory: { } named }])
                continue;
            named = named == "." ? name : named;
            var source = Path.GetFullPath(Path.Join(bundle, "..", "..", named));
            return BundledInventories.IsUsualPath(named) && Path.Exists(source)
                ? LocalPath.GetRelativePath(".", source)
                : null;
        }

        return null;
    }

    /// <returns>Null if it can't be read, or suppresses nothing, so that nothing is hidden.</returns>
    private static CompiledInventory? Compile(string path, Profile profile, CliContext context)
    {
        try
        {
            var input = InventoryInput.Read(path, context);
            if (!input.Sources.Any(source => SilencingWords.Any(source.Text.Contains)))
                return null;
            return InventoryCompiler.Compile(input, new() { Profile = profile, Lint = false }) as CompiledInventory;
        }
        catch (InputException)
        {
            return null;
        }
    }
}
