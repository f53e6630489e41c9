using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidManagementToken : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.IsServer && a.Version.Has(Feature.AclStanza)))
            foreach (var key in AclSettings.FirstTokenKeys)
            {
                var setting = agent.Config.At(key.Split('.'));
                if (PlaintextSecret.Find(setting, agent, topology) is not { } secret || NodeId.IsUuid(secret.Text))
                    continue;
                report(
                    secret.Span,
                    $"`{key}` is not a UUID. Anyone who guesses this token has full access to the cluster.",
                    "Replace it with a random UUID, such as the output of `uuidgen`."
                );
            }
    }
}
