using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>Finds what a stranger can do on each path to a datacenter, and whether the inventory allows it.</summary>
/// <remarks>The lab's scenario strangers.sh compares the result with real agents.</remarks>
internal sealed class ExposureFinder(Datacenter datacenter)
{
    /// <summary>Whether each server that lets everyone change the data is meant to.</summary>
    private readonly bool _serversAreOpenOnPurpose = datacenter
        .Servers.Where(server => server.IsManaged && !server.Acl.DeniesByDefault)
        .All(DecidesAcls);

    public IEnumerable<Exposure> Find(AccessPath path)
    {
        // The team's own site is part of the bundle, also in front of agents that something else manages.
        if (path.Site is { PasswordFile: not null } && IsPlainText(path))
            return [new(path, Ability.Listen, Safeguard.Https, IsAllowed: false), .. FindAtAgent(path)];
        return FindAtAgent(path);
    }

    private IEnumerable<Exposure> FindAtAgent(AccessPath path) =>
        path switch
        {
            { Agent.IsManaged: false } => [],
            { IsApi: true } => FindAtApi(path),
            { IsGrpc: true } => FindAtGrpc(path),
            { IsGossip: true } => FindAtGossip(path),
            _ => FindAtRpc(path),
        };

    private static IEnumerable<Exposure> FindAtGossip(AccessPath path)
    {
        var agent = path.Agent;
        // With auto_config, the agent gets its gossip key and its certificate from the servers.
        if (agent.Automatic.RequestsConfiguration)
            yield break;
        // A firewall doesn't replace the key where ACLs are on: gossip uses UDP, whose sender is easy to forge.
        if (path.AdmitsStrangers || (agent.Acl.IsOn && !path.NeedsCredentials))
            yield return new(path, Ability.Join, Safeguard.Gossip, DecidesGossip(agent));
        // Each agent has this port, so its path also stands for the calls that the agent makes to the servers.
        if (path.Port == "serf_lan" && agent.Acl.IsOn && agent.Tls.VerifyOutgoing(TlsSettings.Rpc) is null)
            yield return new(path, Ability.Listen, Safeguard.Tls, AllowsPlainText(agent));
    }

    private IEnumerable<Exposure> FindAtRpc(AccessPath path)
    {
        if (path.Audience < Audience.Networks)
            yield break;
        // Raft shares this port, and checks no token.
        if (!path.NeedsCredentials)
            yield return new(path, Ability.Join, Safeguard.Tls, DecidesTls(path.Agent, "verify_incoming"));
        var issuesCertificates = path.Agent.Automatic.IssuesCertificates;
        if (!path.Access.IsOpen || (path.NeedsCredentials && !issuesCertificates))
            yield break;
        if (issuesCertificates)
            yield return WithoutToken(path, Ability.GetCertificate);
        yield return WithoutToken(path, Ability.Read);
        yield return WithoutToken(path, Ability.Write);
    }

    private IEnumerable<Exposure> FindAtApi(AccessPath path)
    {
        var agent = path.Agent;
        if (path is { AdmitsStrangers: true, Access.IsOpen: true })
        {
            yield return WithoutToken(path, Ability.Read);
            if (WriteAllowList.LetsWrite(path))
                yield return WithoutToken(path, Ability.Write);
        }

        if (!agent.Acl.IsOn || ContainerBridge.IsOnlyForContainers(path))
            yield break;
        if (IsPlainText(path))
            yield return CaptureTokens(path);
        // Without `default_policy: deny`, the token adds no right.
        var needsNoCredentials = path is { Audience: > Audience.Members, NeedsCredentials: false };
        if (needsNoCredentials && !path.Access.ChangesData && agent.Acl.HasDerivedDefaultToken)
            yield return new(path, Ability.Read, Safeguard.NoDefaultToken, IsAllowed: false);
    }

    /// <remarks>
    /// Tried with 2.1.1: a server signs a certificate for any service, also if it has none of its own for the port.
    /// ACLs that deny by default prevent that. Each agent also sends its proxies their private keys (agent/xds).
    /// </remarks>
    private IEnumerable<Exposure> FindAtGrpc(AccessPath path)
    {
        var agent = path.Agent;
        if (path is { AdmitsStrangers: true, Access.IsOpen: true })
        {
            var hasServerApi = agent.IsServer && agent.Version.Has(Feature.GrpcServerApi);
            if (agent.Mesh.IsOn && (hasServerApi || agent.Mesh.HasServices))
                yield return WithoutToken(path, Ability.Impersonate);
            yield return WithoutToken(path, Ability.Read);
        }

        // With `default_policy: allow`, proxies need no token, and anyone can ask for their keys anyway.
        var needsTokens = agent.Acl.IsOn && (agent.Acl.DeniesByDefault || !DecidesAcls(agent));
        if (needsTokens && IsPlainText(path) && !ContainerBridge.IsOnlyForContainers(path))
            yield return CaptureTokens(path);
    }

    /// <remarks><c>tls: false</c> allows plain ports too. An inventory with TLS looks as if tokens were safe.</remarks>
    private static Exposure CaptureTokens(AccessPath path) =>
        path.Agent.Tls.IsOn
            ? new(path, Ability.Listen, Safeguard.Https, IsAllowed: false)
            : new(path, Ability.Listen, Safeguard.Tls, AllowsPlainText(path.Agent));

    private Exposure WithoutToken(AccessPath path, Ability ability)
    {
        var isAllowed = (path.Access.ControlsAgent && !path.Agent.Acl.DeniesByDefault && DecidesAcls(path.Agent))
            || (path.Access.ChangesData && _serversAreOpenOnPurpose);
        return new(path, ability, Safeguard.Acl, isAllowed);
    }

    /// <remarks>A listener passes connections on as they are, so the agent's own port stands for it.</remarks>
    private static bool IsPlainText(AccessPath path) =>
        path.Site is { } site ? !site.HasTls && !site.IsOnlyForItsHost : path is { IsPlainText: true, IsDirect: true };

    /// <summary>Whether the inventory turns ACLs off, which says that it trusts the whole network.</summary>
    private static bool TrustsNetwork(Agent agent) =>
        agent.Acl.IsOn
            ? agent.Declined.Acl && !agent.Acl.DeniesByDefault
            : agent.Declined.Acl || agent.Security.Acl is not null || agent.Config.Map("acl").Flag("enabled") is false;

    /// <remarks>Consul's default policy is <c>allow</c>, so <c>acl.enabled</c> alone decides nothing.</remarks>
    private static bool DecidesAcls(Agent agent) =>
        TrustsNetwork(agent) || agent.Acl is { IsOn: true, DefaultPolicy: not null };

    /// <remarks>With a key, only a written <c>verify</c> leaves the port open.</remarks>
    private static bool DecidesGossip(Agent agent) =>
        TrustsNetwork(agent) || agent.Declined.Gossip || agent.Security.Gossip is not null || agent.GossipKey is { };

    /// <remarks>Whoever may act as a server gets all tokens anyway.</remarks>
    private static bool AllowsPlainText(Agent agent) =>
        DecidesTls(agent, "verify_outgoing") || DecidesTls(agent, "verify_incoming");

    /// <summary>Whether a written value turns a verification off. A key that is only missing decides nothing.</summary>
    private static bool DecidesTls(Agent agent, string key) =>
        TrustsNetwork(agent)
        || agent.Declined.Tls
        || agent.Security.Tls?.Text("verify") is "none" or "outgoing"
        || agent.Tls.Find(TlsSettings.Rpc, key) is { IsOn: false };
}
