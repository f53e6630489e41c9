using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A key in a file of an agent whose value differs from the committed one.</summary>
/// <param name="Old">Null if the key is new.</param>
/// <param name="New">Null if it is removed.</param>
internal sealed record ChangedSetting(UnexplainedFile File, string Key, Value? Old, Value? New);

/// <summary>Sorts files that differ from the committed bundle by what their programs would read in them.</summary>
internal sealed class FileMeanings
{
    /// <param name="isUpdate">Whether another version of ConsulGen has written the committed files.</param>
    public FileMeanings(IEnumerable<UnexplainedFile> files, bool isUpdate)
    {
        foreach (var file in files)
            if (isUpdate && (file.IsForEngine || file is { Host: not null, Path: "setup.sh" }))
                Installers.Add(file);
            else
                Add(file);
    }

    /// <summary>ConsulGen's own scripts, whose changes its changelog describes.</summary>
    public List<UnexplainedFile> Installers { get; } = [];

    /// <summary>The files that only look different.</summary>
    public List<UnexplainedFile> Reformatted { get; } = [];

    /// <summary>What differs in the configuration of agents.</summary>
    public List<ChangedSetting> Settings { get; } = [];

    /// <summary>The files that can only be compared line by line.</summary>
    public List<UnexplainedFile> Others { get; } = [];

    private void Add(UnexplainedFile file)
    {
        var isOwn = file.Host?.CustomFiles.Any(custom => custom.Path == file.Path) is true;
        if (isOwn || file.Old == "" || file.New == "")
            Others.Add(file);
        else if (Path.GetExtension(file.Path) is ".service" or ".socket" or ".timer")
            (ListDirectives(file.Old).SequenceEqual(ListDirectives(file.New)) ? Reformatted : Others).Add(file);
        else if (!IsForConsul(file) || Parse(file, file.Old) is not { } old || Parse(file, file.New) is not { } next)
            Others.Add(file);
        else if (ValueComparison.AreEqual(old, next))
            Reformatted.Add(file);
        else if (file.Host is null)
            Others.Add(file);
        else
            Settings.AddRange(Compare(file, "", old, next));
    }

    private static bool IsForConsul(UnexplainedFile file) =>
        file.Host is Agent agent
            ? HostEffects.IsConfiguration(agent, file.Path)
            : file.Path.Split('/')[0] == "cluster" && Path.GetExtension(file.Path) is ".hcl" or ".json";

    /// <summary>Null for a text with a mistake, also for one that Consul reads in part.</summary>
    private static MapValue? Parse(UnexplainedFile file, string text)
    {
        var findings = new FindingBag();
        var settings = ConfigText.Read(new SourceText(file.Path, text), findings);
        return findings.Findings.Count == 0 ? settings : null;
    }

    private static IEnumerable<(string Section, string Text)> ListDirectives(string unit) =>
        from line in IniFile.Parse(unit).Lines
        where line.Kind != IniLineKind.Comment
        select (line.Section, line.Text);

    private static IEnumerable<ChangedSetting> Compare(UnexplainedFile file, string key, Value? old, Value? next) =>
        (old, next) is (MapValue before, MapValue after)
            ? Difference.CompareFields(before, after)
                .SelectMany(inner => Compare(file, key == "" ? inner.Key : $"{key}.{inner.Key}", inner.Old, inner.New))
            : [new ChangedSetting(file, key, old, next)];
}
