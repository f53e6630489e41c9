using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class KeyFileInvalid : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var pair in topology.KvPairs.DistinctBy(pair => pair.File?.Location))
        {
            if (pair.File is not { } file)
                continue;
            var name = Path.GetFileName(file.Location);
            var (format, error) = Path.GetExtension(name).ToLowerInvariant() switch
            {
                ".json" => ("JSON", DocumentError.FindInJson(file.Text)),
                ".yml" or ".yaml" => ("YAML", DocumentError.FindInYaml(file.Text)),
                _ => default,
            };
            if (error is null)
                continue;
            var line = Math.Min(error.Line, file.LineCount);
            // A report prints the line of the finding, and a secret can have several lines.
            var hasSecret = DocumentSecret.Find(file.Text).Any();
            report(
                hasSecret ? pair.Span : new SourceSpan(file, line, 1, file.Line(line).Length),
                $"`{name}` isn't valid {format} in line {line}, so applications can't read the key "
                    + $"`{pair.Key.Truncate()}`.",
                error.IsDuplicateKey
                    ? "This line repeats a key of its mapping. Merge the two."
                    : "Correct this line, or the one above it. If the file has another format, change its extension."
            );
        }
    }
}
