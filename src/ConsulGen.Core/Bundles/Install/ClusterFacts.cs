using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>All that an agent's <c>install.conf</c> and <c>setup.sh</c> read from the rest of the cluster.</summary>
/// <param name="Name">The name of the inventory.</param>
/// <param name="Secrets">See <see cref="RequiredSecrets.For"/>.</param>
/// <param name="SecretFiles">See <see cref="CopiedFile.ListSecrets"/>.</param>
/// <param name="TakesManagementToken">See <see cref="RequiredSecrets.TakesManagementToken"/>.</param>
/// <param name="AgentToken">Where the secrets have the agent's token. Null if they don't.</param>
/// <param name="RecoveryToken">The same for a server's recovery token.</param>
/// <param name="Proxies">The value of <c>proxy</c> for each Envoy. Config entries can add ports to it.</param>
internal sealed record ClusterFacts(
    string Name,
    EquatableList<SecretCopy> Secrets,
    EquatableList<CopiedFile> SecretFiles,
    bool TakesManagementToken,
    string? AgentToken,
    string? RecoveryToken,
    EquatableList<string> Proxies
)
{
    public static ClusterFacts ForAgent(Agent agent, Topology topology)
    {
        var secrets = topology.RequiredSecrets;
        return new(
            topology.Name,
            [.. secrets.For(agent)],
            [.. CopiedFile.ListSecrets(agent, topology)],
            secrets.TakesManagementToken(agent),
            Locate(agent.Acl.TokenFor("agent") ?? agent.Acl.DefaultToken),
            agent.IsServer ? Locate(agent.Acl.RecoveryToken) : null,
            [.. agent.Apps.Where(app => app.Preset == AppPreset.Envoy).Select(DescribeProxy)]
        );

        string? Locate(Value? token) => token is SecretValue own ? secrets.Locate(agent, own)?.Reference?.Text : null;

        string DescribeProxy(App app)
        {
            var envoy = EnvoyModel.FromApp(app, agent);
            var ports = string.Join(',', ServiceMesh.ForTopology(topology).ListRequiredPorts(agent, envoy.ProxyId));
            return $"{ExtraUnit.ForApp(app, agent)!.Name} {envoy.AdminPort} [{ports}] {envoy.ProxyId}";
        }
    }
}
