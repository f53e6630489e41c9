using ConsulGen.Core.Text;
using ConsulGen.Secrets;

namespace ConsulGen.Plan;

internal sealed class CertificatesExpired : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        if (change.Today is not { } today)
            return;
        foreach (var secrets in change.Secrets.Where(secrets => secrets.New is not null && secrets.Cluster.NeedsCa))
        {
            // The key of each group says whether its certificates have already expired.
            var due = secrets.New!.Secrets.Where(s => s.Value.Expires - today <= SecretsRequest.OverdueBefore);
            foreach (var certificates in due.GroupBy(s => s.Value.Expires < today))
            {
                var haveExpired = certificates.Key;
                var verb = haveExpired ? "have expired" : "expire soon";
                var names = secrets.Describe(certificates.Select(s => s.Key));
                var first = FormattableString.Invariant($"{certificates.Min(s => s.Value.Expires):yyyy-MM-dd}");
                report(
                    haveExpired ? Severity.Warning : Severity.Info,
                    secrets.Span,
                    $"These certificates {verb}, the first on {first}: {names}.",
                    "Renew them with `consulgen prepare`, commit the result, and deploy it.",
                    secrets.Datacenters
                );
            }
        }
    }
}
