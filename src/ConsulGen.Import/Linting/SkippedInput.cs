using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>
/// Finds the input that <see cref="AgentLinter"/> doesn't check, so that a report without problems can say what it
/// doesn't cover.
/// </summary>
public static class SkippedInput
{
    /// <summary>The directives outside of <c>[Service]</c> that each unit has.</summary>
    private static readonly string[] Routine = ["After", "Description", "Documentation", "WantedBy", "Wants"];

    /// <summary>The files that no agent reads, and the directives that no rule reads.</summary>
    /// <returns>One note for all hosts that have a file with the same name and reason.</returns>
    public static IEnumerable<ImportNote> Find(ImportResult import) =>
        from skipped in ListPlaces(import)
        group skipped.Span by (Path.GetFileName(skipped.Span.Path), skipped.Reason) into places
        select new ImportNote(
            new Finding(ImportRules.LeftOut, Severity.Info, places.First(), places.Key.Reason),
            places.Count() - 1
        );

    private static IEnumerable<(SourceSpan Span, string Reason)> ListPlaces(ImportResult import)
    {
        var launches = import.Agents.Select(host => host.Found.Launch).OfType<Launch>().ToList();
        var units = launches.SelectMany(launch => launch.UnitFiles).DistinctBy(unit => unit.Source).ToList();
        var judged = import.Agents.SelectMany(host => host.Found.Files, (_, file) => file.Path).ToHashSet();
        judged.UnionWith(units.Select(unit => unit.Source.Path).Concat(launches.Select(launch => launch.Source.Path)));
        judged.UnionWith(AgentLinter.FindSkippedFiles(import).Select(file => file.Path));

        string[] rules = [ImportRules.OtherFile, ImportRules.NotCarriedOver, ImportRules.LeftOut];
        var notes = import.Findings.Where(note => rules.Contains(note.Rule));
        var aboutWholeFiles = notes.Where(note => note.Span is { Line: 1, Column: 1 });
        foreach (var note in aboutWholeFiles.ExceptBy(judged, note => note.Span.Path))
        {
            var hasOtherEnding = note.Rule == ImportRules.OtherFile && !AgentCommand.IsConfigFile(note.Span.Path);
            yield return hasOtherEnding
                ? (note.Span, "Consul reads only files that end with .hcl or .json, and this one starts no agent.")
                : (note.Span, note.Message);
        }

        var directives = units.SelectMany(unit => unit.Directives).Where(IsSkipped);
        foreach (var line in directives.DistinctBy(line => line.Setting!.Value.Key))
            yield return (line.Span, $"No rule reads `{line.Setting!.Value.Key.Truncate()}` in this section.");
        if (launches.Find(launch => !launch.Supervisor.IsEmpty || !launch.Environment.IsEmpty) is { } program)
            yield return (
                program.Span,
                "Except for `command`, `user` and `stopsignal`, rules check only that supervisor can read its options."
            );
    }

    private static bool IsSkipped(IniLine line)
    {
        if (line.Section is not ("Unit" or "Install") || line.Setting is not { } setting)
            return false;
        var (key, value) = setting;
        if (Routine.Contains(key) || value == "network-online.target")
            return false;
        var needsConsulsFiles = StartConditions.Directives.Contains(key)
            && value.StartsWith("/etc/consul", StringComparison.Ordinal);
        return !needsConsulsFiles;
    }
}
