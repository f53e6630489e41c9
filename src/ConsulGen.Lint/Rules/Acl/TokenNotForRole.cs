using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Only servers use these tokens: agent/consul/leader.go, acl_replication.go.</remarks>
internal sealed class TokenNotForRole : LintRule
{
    private const string Consequence = "Anyone who can read the files of one client gets full access to the cluster.";

    public override void Check(Topology topology, Report report)
    {
        var management = AclDomain.In(topology).Select(d => AclDomain.FirstToken(d.Primary, topology));
        List<Value> managementTokens = [.. management.OfType<Value>()];
        // A token in a client's files works at the servers even if the client's own ACLs are off.
        var withAcls = topology.DistinctAgents.Where(a => a.Acl.IsOn).Select(a => a.Datacenter).ToHashSet();
        foreach (var client in topology.DistinctAgents.Where(a => !a.IsServer && withAcls.Contains(a.Datacenter)))
        {
            Value?[] serverTokens = [client.Acl.FirstToken, client.Acl.TokenFor("replication")];
            foreach (var token in serverTokens.OfType<Value>())
                report(
                    client.SpanOf(token),
                    "Clients get this token, although only servers use it. Anyone who can read the files of one client "
                        + "gets it too.",
                    "Move this key to `servers.agent`.",
                    fileHelp: FileHelps.MoveToRole,
                    condition: "server-token"
                );
            // Look for the management token in all other values. The default token is left out, because the rule
            // default-token-is-management reports it.
            var others = client.Services.Select(s => s.Definition).Append(client.Config).SelectMany(v => v.Leaves());
            var candidates = managementTokens.Count == 0
                ? []
                : others.Except([.. serverTokens, client.Acl.DefaultToken]);
            foreach (var value in candidates)
                if (managementTokens.Exists(token => topology.IsSameSecret(value!, token)))
                    report(
                        client.SpanOf(value),
                        "Clients get the management token here. " + Consequence,
                        "Use a token that allows only what this key needs. ConsulGen creates one for each agent if you "
                            + "set `acl: true` and no agent token.",
                        fileHelp: "Use a token that allows only what this key needs.",
                        condition: "management-token"
                    );
        }

        var apps = topology.Agents.Where(a => !a.IsServer).SelectMany(a => a.Apps).DistinctBy(a => a.Grant.Key);
        foreach (var app in apps)
            if (topology.AclDefinitions.PoliciesOf(app.Grant).Any(p => p.Text == AclDefinitions.GlobalManagement))
                report(
                    app.Span,
                    $"{app.Name} gets a token with the policy `{AclDefinitions.GlobalManagement}`. {Consequence}",
                    "Give it a policy that allows only what it needs.",
                    condition: "policy"
                );
    }
}
