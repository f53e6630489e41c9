using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Reports an auth method for Nomad whose tokens expire. <c>audit</c> shares its check.</summary>
/// <remarks>github.com/hashicorp/nomad issue 24354. Tried with Consul 1.21.4.</remarks>
public sealed class NomadTokensExpire : LintRule
{
    public const string Consequence =
        "Nomad never logs in again, so the catalog keeps the last status of its services after their tokens expire. A "
        + "failing service stays healthy.";

    /// <summary>Tells whether an auth method is for Nomad's workloads.</summary>
    /// <param name="claims">The keys of its <c>ClaimMappings</c>.</param>
    public static bool IsForNomad(string name, IEnumerable<string> claims) =>
        name.StartsWith("nomad-workloads", StringComparison.Ordinal)
        || claims.Any(claim => claim.TrimStart('/').StartsWith("nomad_", StringComparison.Ordinal));

    public override void Check(Topology topology, Report report)
    {
        foreach (var method in topology.AclDefinitions.AuthMethods.DistinctBy(m => m.Name))
        {
            if (method.Body["max_token_ttl"] is not ScalarValue ttl)
                continue;
            var tokensExpire = GoDuration.Seconds(ttl.Text) > 0;
            var claims = method.Body.Map("config").Map("ClaimMappings").Entries.Select(entry => entry.Key);
            if (tokensExpire && IsForNomad(method.Name, claims))
                report(
                    ttl.Span,
                    $"The tokens of the auth method `{method.Name.Truncate()}` expire. {Consequence}",
                    "Remove `max_token_ttl`. Then restart the jobs, so that they get tokens that last."
                );
        }
    }
}
