using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>A finding with an id that stays the same in later runs.</summary>
internal sealed record TrackedFinding(Finding Finding, string Path, string Fingerprint);

/// <summary>
/// Identifies findings in later runs, even if other lines changed: by file, rule, the text of the line, and a number if
/// several findings share these. Contains no secrets.
/// </summary>
internal static class Fingerprints
{
    public static IEnumerable<TrackedFinding> Track(IReadOnlyList<Compilation> compilations)
    {
        var seen = new Dictionary<string, int>();
        foreach (var compilation in compilations)
        {
            var source = new MaskedSource(compilation);
            var hashes = new Dictionary<(string Path, string Rule, int Line), string>();
            foreach (var finding in compilation.Findings)
            {
                var path = ReportPath.Find(finding.Span, compilation);
                // Hash each line only once for a rule, because thousands of findings can be on one line.
                var place = (path, finding.Rule, finding.Span.Line);
                if (!hashes.TryGetValue(place, out var hash))
                    hashes[place] = hash = Hash($"{path}\n{finding.Rule}\n{source.Line(finding.Span)?.Trim()}");
                var number = seen.GetValueOrDefault(hash) + 1;
                seen[hash] = number;
                yield return new TrackedFinding(finding, path, $"{hash}:{number}");
            }
        }
    }

    private static string Hash(string text) => Content.HashOf(Encoding.UTF8.GetBytes(text))[..32];
}
