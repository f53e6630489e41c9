using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class LoopbackAddress : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var reported = new HashSet<SourceSpan>();
        foreach (var datacenter in topology.Datacenters)
            Compare(datacenter.Agents, Lan, "other hosts", reported, report);
        Compare(
            topology.Agents.Where(a => a.IsServer && WanJoins.IsJoined(a)),
            Wan,
            "other datacenters",
            reported,
            report
        );
    }

    private static void Compare(
        IEnumerable<Agent> agents,
        Func<Agent, (string Address, SourceSpan Span)> advertised,
        string others,
        HashSet<SourceSpan> reported,
        Report report
    )
    {
        if (!agents.Any(a => Address.IsLoopback(advertised(a).Address)))
            return;
        var known = agents
            .Select(a => new { Agent = a, Advertised = advertised(a) })
            .Where(a => a.Advertised.Address.Length > 0)
            .ToList();
        var right = known.Find(a => !Address.IsLoopback(a.Advertised.Address))?.Agent;
        // If all agents advertise a loopback address, the hosts' addresses show whether there are several machines.
        var hosts = known
            .Select(a => a.Agent)
            .Where(a => a.Address.Length > 0 && !Address.IsLoopback(a.Address))
            .DistinctBy(a => a.MachineId)
            .Take(2)
            .ToList();
        foreach (var one in known.Where(a => Address.IsLoopback(a.Advertised.Address)))
            if (
                (right ?? hosts.Find(h => h.MachineId != one.Agent.MachineId)) is not null
                && reported.Add(one.Advertised.Span)
            )
                report(
                    one.Advertised.Span,
                    $"{one.Agent.Name} advertises {one.Advertised.Address}, so {others} can't reach it.",
                    $"Replace {one.Advertised.Address} with an address of this host that {others} can reach."
                );
    }

    private static (string Address, SourceSpan Span) Lan(Agent agent) =>
        FindAddress(agent, AdvertisedAddress.SettingOf(agent));

    private static (string Address, SourceSpan Span) Wan(Agent agent) =>
        FindAddress(agent, AdvertisedAddress.WanSettingOf(agent));

    /// <summary>
    /// The address of a setting, or else of the host. Empty for a template. A derived address has the position of the
    /// host's address.
    /// </summary>
    private static (string Address, SourceSpan Span) FindAddress(Agent agent, ScalarValue? setting)
    {
        if (setting is null)
            return (agent.Address, agent.AddressSpan);
        if (setting.HasPlaceholders || setting.Text.Contains("{{", StringComparison.Ordinal))
            return ("", setting.Span);
        return (setting.Text, setting.Span.Exists ? setting.Span : agent.AddressSpan);
    }
}
