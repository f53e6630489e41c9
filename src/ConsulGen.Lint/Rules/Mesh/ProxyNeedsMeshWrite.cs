using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>See <see cref="Feature.EnvoyJsonNeedsMeshWrite"/>. No release with this check has run.</remarks>
internal sealed class ProxyNeedsMeshWrite : MeshRule
{
    private const string Grant =
        "set `acl.grant_mesh_write: true` for these hosts. The token can then reconfigure the whole mesh.";

    protected override void CheckMesh(Topology topology, Report report)
    {
        if (!topology.Definitions.Any(d => d.Services.SelectMany(DefinitionKeys.ListEnvoyJson).Any()))
            return;
        var reportOnce = OncePerPosition(report);
        foreach (var acl in topology.RequiredSecrets.Acl)
        {
            var resolver = new TokenResolver(acl, topology);
            var management = AclDomain.FirstToken(acl.Primary, topology);
            var denied =
                from token in acl.Tokens
                where resolver.Resolve(token).GetAccess(new AclResource("mesh")) < Access.Write
                from user in token.Users
                where IsChecked(user.Agent, topology)
                from use in AgentToken.FromAgent(user.Agent, management)
                where use.Secret == user.Secret && use.EnvoyJson is not null
                select (user.Agent, Key: use.EnvoyJson!, use.IsDefault);
            foreach (var (agent, key, isDefault) in denied)
                reportOnce(
                    key.KeySpan.SpanOr(agent),
                    $"Consul rejects the registration of this proxy, because `{key.Key}` requires `mesh:write`, and "
                        + $"the proxy's token lacks it.",
                    isDefault
                        ? $"Give the service its own `token`, because a default token never gets it. Then {Grant}"
                        : $"Move the key to a configuration entry, or {Grant}"
                );
        }
    }

    /// <summary>Servers are upgraded first, and they check each registration too.</summary>
    private static bool IsChecked(Agent agent, Topology topology) =>
        topology
            .Datacenters.Where(datacenter => datacenter.Name == agent.Datacenter)
            .SelectMany(datacenter => datacenter.Servers)
            .Append(agent)
            .Any(checker => checker.Version.Has(Feature.EnvoyJsonNeedsMeshWrite));
}
