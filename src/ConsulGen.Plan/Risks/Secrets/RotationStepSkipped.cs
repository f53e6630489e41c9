using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports a change of the secrets that skips a step of a rotation, so that hosts have no time to switch.
/// </summary>
internal sealed class RotationStepSkipped : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        const string Help = "Restore the directory from Git. Then merge and deploy each step on its own.";
        foreach (var secrets in change.Secrets)
            foreach (var message in ListProblems(secrets))
                report(Severity.Error, secrets.Span, message, Help, secrets.Datacenters);
    }

    private static IEnumerable<string> ListProblems(SecretsChange secrets)
    {
        var ca = secrets.Find(SecretReference.Ca);
        var key = secrets.Find(SecretReference.CaKey);
        var announced = secrets.Find(SecretReference.NextCaKey).Old;
        if (ca.GoesForward && key.New is not null && key.New.Hash != key.Old?.Hash)
        {
            if (key.New.Hash != announced?.Hash)
                yield return "A new CA issues the certificates before all hosts trust it, so TLS fails between them.";
            else if (ca.New!.Previous != ca.Old!.Previous)
                yield return "Hosts stop trusting the old CA before all have new certificates, so TLS fails.";
        }

        var abrupt = secrets
            .Entries.Where(entry => entry.GoesForward && entry.New!.Previous != entry.Old!.Hash)
            .Select(entry => entry.Reference)
            .Where(NeedsPreviousValue)
            .ToList();
        if (abrupt.Count > 0)
            yield return $"The old values of {secrets.Describe(abrupt)} stop working as soon as the new ones exist. "
                + "Those who use them have no time to switch.";
    }

    private static bool NeedsPreviousValue(SecretReference reference) =>
        reference.IsToken
        || reference.Text is SecretFiles.GossipKey or SecretFiles.ManagementToken or SecretFiles.StateKey;
}
