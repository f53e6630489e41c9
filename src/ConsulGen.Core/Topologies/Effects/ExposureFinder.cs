namespace ConsulGen.Core.Topologies;

/// <summary>Finds what a stranger can do on each path to a datacenter, and whether the inventory allows it.</summary>
/// <remarks>The lab's scenario strangers.sh compares the result with real agents.</remarks>
internal sealed class ExposureFinder(Datacenter datacenter)
{
    private static readonly string[] RpcTlsKeys = ["ca_file", "ca_path", "verify_incoming", "verify_outgoing"];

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
            yield return new(path, Ability.Listen, Safeguard.Tls, DecidesTls(agent));
    }

    private IEnumerable<Exposure> FindAtRpc(AccessPath path)
    {
        if (path.Audience < Audience.Networks)
            yield break;
        // Raft shares this port, and checks no token.
        if (!path.NeedsCredentials)
            yield return new(path, Ability.Join, Safeguard.Tls, DecidesTls(path.Agent));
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
        // `tls: false` allows plain HTTP too. An inventory with TLS looks as if its tokens were safe.
        if (IsPlainText(path))
            yield return agent.Tls.IsOn
                ? new(path, Ability.Listen, Safeguard.Https, IsAllowed: false)
                : new(path, Ability.Listen, Safeguard.Tls, DecidesTls(agent));
        // Without `default_policy: deny`, the token adds no right.
        var needsNoCredentials = path is { Audience: > Audience.Members, NeedsCredentials: false };
        if (needsNoCredentials && !path.Access.ChangesData && agent.Acl.HasDerivedDefaultToken)
            yield return new(path, Ability.Read, Safeguard.NoDefaultToken, IsAllowed: false);
    }

    private Exposure WithoutToken(AccessPath path, Ability ability)
    {
        var isAllowed = (path.Access.ControlsAgent && !path.Agent.Acl.DeniesByDefault && DecidesAcls(path.Agent))
            || (path.Access.ChangesData && _serversAreOpenOnPurpose);
        return new(path, ability, Safeguard.Acl, isAllowed);
    }

    /// <remarks>A listener passes connections on as they are, so the agent's own port stands for it.</remarks>
    private static bool IsPlainText(AccessPath path) =>
        path.Site is { } site ? !site.HasTls && !site.IsOnlyForItsHost : path is { Port: "http", IsDirect: true };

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

    private static bool DecidesTls(Agent agent) =>
        TrustsNetwork(agent)
        || agent.Declined.Tls
        || agent.Security.Tls is not null
        || RpcTlsKeys.Any(key => agent.Tls.Find(TlsSettings.Rpc, key) is not null);
}
