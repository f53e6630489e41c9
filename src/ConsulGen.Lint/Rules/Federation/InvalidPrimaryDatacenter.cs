using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidPrimaryDatacenter : AgentKeyRule
{
    public override void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report)
    {
        if (visit.Path is not ("acl_datacenter" or "primary_datacenter"))
            return;
        if (visit.Entry.Value is not ScalarValue { HasPlaceholders: false } name || DatacenterName.IsValid(name.Text))
            return;
        report(
            agent.SpanOf(name),
            $"Consul refuses to start, because `{visit.Name}` contains a character other than letters, digits, `-` "
                + $"and `_`.",
            "Use the exact name of the primary datacenter."
        );
    }
}
