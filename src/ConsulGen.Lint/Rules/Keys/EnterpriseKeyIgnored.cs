using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class EnterpriseKeyIgnored : DeclaredKeyRule
{
    protected override bool CheckKey(in AgentKeyWalk.Visit visit, Topology topology, Report report)
    {
        if (visit.Key is not { } key || !key.IsKnownTo(visit.Version) || key.IsRefusedByCommunity)
            return false;
        if (!key.IsEnterprise || visit.Version.IsEnterprise)
            return true;
        // An empty text and `false` aren't reported. They are the defaults, and HashiCorp's templates contain them.
        if (visit.Entry.Value is not ScalarValue { Text: "" or "false" })
            report(
                visit.Entry.KeySpan,
                $"`{visit.Name}` needs Consul Enterprise. {CommunityEffect(visit.Path)}",
                $"Remove it. If you run Enterprise, set `consul.version: \"{visit.Version}+ent\"`.",
                fileHelp: FileHelps.RemoveEnterpriseKey
            );
        return false;
    }

    /// <summary>See <see cref="BootstrapExpect"/>.</summary>
    private static string CommunityEffect(string path) =>
        path is "read_replica" or "non_voting_server"
            ? "In the community edition, the server votes, but the first election doesn't wait for it."
            : "In the community edition, it has no effect.";
}
