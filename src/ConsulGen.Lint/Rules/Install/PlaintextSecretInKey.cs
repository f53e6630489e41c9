using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>The finding points to the key and not into its value, because a report prints that line.</remarks>
internal sealed class PlaintextSecretInKey : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Many keys can name one file, and then share its text.
        var linesByText = new Dictionary<string, string?>(ReferenceEqualityComparer.Instance);
        var pairs = topology.KvPairs.Where(pair => FindLines(pair.Value) is not null);
        foreach (var pair in pairs.DistinctBy(pair => (pair.Span, pair.Value)))
        {
            var document = pair.File is { } file ? $"`{Path.GetFileName(file.Location)}`" : "this key's value";
            var place = FindLines(pair.Value);
            report(
                pair.Span,
                $"A secret is in plain text in {place} of {document}, so it would also be in the generated files "
                    + $"and in Git.",
                "Use a placeholder that the application fills in, or encrypt the secret. Or remove this key, and "
                    + "write it with `consul kv put`. If it is no secret, add "
                    + "`# consulgen:ignore plaintext-secret-in-key REASON` here."
            );
        }

        string? FindLines(string text) =>
            linesByText.GetOrAdd(text, _ => SecretInBundle.DescribeLines(SecretSearch.Find(text)));
    }
}
