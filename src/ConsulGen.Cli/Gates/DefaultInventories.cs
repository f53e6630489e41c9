using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Chooses the inventories of a <c>check</c> without arguments.</summary>
internal static class DefaultInventories
{
    private const string UsualPattern = Inventory.UsualDirectory + "/*.yml";

    /// <summary>The usual places and those that bundles name, if they exist before or after the change.</summary>
    /// <exception cref="InputException">There is none.</exception>
    public static List<string> ListPatterns(
        GateSettings settings,
        GitRevision? git,
        BundledInventories bundled,
        CliContext context
    )
    {
        var patterns = new List<string>();
        var file = DiskSpelling.Correct(InventoryInput.DefaultPath);
        if (Path.Exists(file) || git?.Has(file) is true)
            patterns.Add(file);
        // A pattern without matches expands to itself.
        var matches = git?.Expand(UsualPattern) ?? PathPattern.Expand(UsualPattern);
        if (matches is not [UsualPattern])
            patterns.Add(UsualPattern);

        var earlier = git is null ? [] : new InventorySearch(git, bundled, settings.ComparesBundles).Run([]);
        var search = new InventorySearch(new WorkTree(context), bundled, settings.ComparesBundles);
        var found = search.Run(earlier).Concat(earlier.Where(path => !Path.Exists(path)));
        if (search.Skipped.Count > 0)
            context.Note($"Not checked as inventories: {SafeText.Sanitize(HostNames.Short(search.Skipped))}");
        patterns.AddRange(found.Concat(bundled.ListPaths()).Except([file, .. matches]));
        if (patterns.Count > 0)
            return patterns;
        throw new InputException(
            $"This directory has no {file}, and no inventory in {Inventory.UsualDirectory}/. Name an inventory, or "
                + "create one with: consulgen init"
        );
    }
}
