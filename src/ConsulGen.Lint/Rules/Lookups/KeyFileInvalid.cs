using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class KeyFileInvalid : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Each datacenter has its own copy of a key.
        foreach (var pair in topology.KvPairs.DistinctBy(pair => (pair.Span, pair.Value)))
        {
            var name = Path.GetFileName(pair.File?.Location ?? pair.Key);
            var (format, error) = Path.GetExtension(name).ToLowerInvariant() switch
            {
                ".json" => ("JSON", DocumentError.FindInJson(pair.Value)),
                ".yml" or ".yaml" => ("YAML", DocumentError.FindInYaml(pair.Value)),
                _ => default,
            };
            if (error is null)
                continue;
            report(
                Locate(pair, error),
                $"`{name.Truncate()}` isn't valid {format} in line {error.Line}, so applications can't read the key "
                    + $"`{pair.Key.Truncate()}`.",
                error.IsDuplicateKey
                    ? "That line repeats a key of its mapping. Merge the two."
                    : "Correct that line, or the one above it. If the file has another format, change its extension."
            );
        }
    }

    /// <summary>A report prints the finding's line, so the position stays outside of a file with a secret.</summary>
    private static SourceSpan Locate(KvPair pair, DocumentError error)
    {
        if (pair.File is not { } file || SecretSearch.MayContain(file.Text))
            return pair.Span;
        var line = Math.Min(error.Line, file.LineCount);
        return new SourceSpan(file, line, 1, file.Line(line).Length);
    }
}
