using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AutoEncryptRole : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Older versions, such as 1.6.5, ignore a key that is meant for the other role.
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Version.Has(Feature.AutoEncryptRoleChecked)))
        {
            var auto = agent.Config.Map("auto_encrypt");
            var wrong = agent.IsServer ? "tls" : "allow_tls";
            var owner = agent.IsServer ? "clients" : "servers";
            if (auto.Flag(wrong) is true)
                report(
                    agent.SpanOf(auto[wrong]),
                    $"This {agent.Role} doesn't start, because `auto_encrypt.{wrong}` is only for {owner}.",
                    $"Move it to `{owner}.agent`.",
                    fileHelp: FileHelps.MoveToRole,
                    condition: "role"
                );
            if (!agent.IsServer && auto.Flag("tls") is true && agent.Automatic.RequestsConfiguration)
                report(
                    agent.SpanOf(auto["tls"]),
                    "The agent doesn't start, because `auto_encrypt.tls` and `auto_config.enabled` are both on.",
                    "Remove `auto_encrypt.tls`. With `auto_config`, the agent gets a certificate too.",
                    condition: "auto-config"
                );
        }
    }
}
