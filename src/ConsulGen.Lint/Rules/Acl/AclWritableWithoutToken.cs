using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>A request without a token uses the agent's default token, or else the anonymous one.</remarks>
internal sealed class AclWritableWithoutToken : LintRule
{
    private const string Consequence = "Anyone who can reach the API can create a management token.";

    public override void Check(Topology topology, Report report)
    {
        // Listing the tokens of all agents is slow, so skip it if there is no anonymous and no default token.
        if (topology.AclDefinitions.Anonymous is null && !topology.DistinctConfigs.Any(a => a.Acl.HasDefaultToken))
            return;
        foreach (var acl in topology.RequiredSecrets.Acl)
        {
            if (topology.Effects.Rights.FindAnonymous(acl.Primary)?.Rights.Grants.FindAclWrite() is { } grant)
                report(
                    acl.Definitions.Anonymous!.Span,
                    $"The policy `{grant.Source.Truncate()}` lets the anonymous token write ACLs. {Consequence}",
                    "Remove the policy from `acl.anonymous` and its roles. Give it to a token in `acl.api_tokens`.",
                    condition: "anonymous-token"
                );
            CheckDefaultTokens(acl, topology, report);
        }
    }

    /// <summary>A default token has all rights of its secret, which can also serve for replication.</summary>
    private static void CheckDefaultTokens(AclObjects acl, Topology topology, Report report)
    {
        var uses =
            from token in acl.Tokens
            from user in token.Users
            where user.Agent.Acl.DefaultToken is { } own && topology.IsSameSecret(own, new SecretValue(user.Secret))
            select (token, user.Agent);
        var resolver = new TokenResolver(acl, topology);
        foreach (var (token, agent) in uses.DistinctBy(use => string.Join(' ', use.token.Policies)))
            if (resolver.Resolve(token).Grants.FindAclWrite() is { } grant)
                report(
                    agent.SpanOf(agent.Acl.DefaultToken),
                    $"The policy `{grant.Source}` lets the default token of {agent.Name} write ACLs. {Consequence}",
                    $"Give `{agent.Acl.KeyOf("default")}` a secret of its own.",
                    condition: "default-token"
                );
    }
}
