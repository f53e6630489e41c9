using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Only a warning, because the engine refuses these values only if their removal was deployed.</summary>
internal sealed class RemovedSecretsReturn : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var secrets in change.Secrets)
        {
            if (secrets.Returning is not { Count: > 0 } returning)
                continue;
            report(
                Severity.Warning,
                secrets.Span,
                $"Removed secrets come back with their old values: {secrets.Describe(returning)}. If their removal "
                    + "was deployed, `apply` refuses them.",
                Advise(secrets, returning),
                secrets.Datacenters
            );
        }
    }

    private static string Advise(SecretsChange secrets, IReadOnlyList<SecretReference> returning)
    {
        const string Accept = "To make the old values valid again, deploy with `--accept older-secrets`.";
        var cluster = secrets.Cluster;
        var values = cluster.Values.Select(value => value.Reference);
        var keys = cluster.Certificates.Select(certificate => certificate.KeyReference);
        var names = values.Concat(keys).Intersect(returning).Select(secret => cluster.PathOf(secret.Text)).ToList();
        // The first step of a CA's rotation still deploys its old key.
        if (names.Count == 0 || returning.Contains(SecretReference.Ca))
            return Accept;
        var option = Shell.Line("--rotate", string.Join(',', names));
        return $"Create new values with `{secrets.SecretsCommand} {option}`, and commit them. {Accept}";
    }
}
