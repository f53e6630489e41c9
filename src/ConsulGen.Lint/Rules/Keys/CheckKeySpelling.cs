using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// Consul accepts the keys of checks in any case, and its API's names for them (agent/structs/check_definition.go).
/// </remarks>
internal sealed class CheckKeySpelling : DeclaredKeyRule
{
    protected override bool CheckKey(in AgentKeyWalk.Visit visit, Topology topology, Report report)
    {
        if (visit.Key is not null)
            return true;
        if (AgentKeys.Instance.ResolveAlias(visit.Prefix, visit.Entry.Key)?.Name is not { } name)
            return true;
        report(
            visit.Entry.KeySpan,
            $"`{visit.Entry.Key}` works in Consul, but ConsulGen can find mistakes in this health check only if "
                + $"you write `{name}`.",
            $"Rename the key to `{name}`.",
            visit.Rename(name)
        );
        return false;
    }
}
