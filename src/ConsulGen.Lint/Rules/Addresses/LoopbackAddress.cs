using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class LoopbackAddress : LintRule
{
    /// <summary>The address that an agent advertises, with its position. It is empty if it is unknown.</summary>
    private readonly record struct Advertisement(Agent Agent, string Address, SourceSpan Span);

    public override void Check(Topology topology, Report report)
    {
        var reportOnce = OncePerPosition(report);
        foreach (var datacenter in topology.Datacenters)
            CheckGossipPool(datacenter.Agents.Select(InLan), "other hosts", reportOnce);
        var wanServers = topology.Agents.Where(a => a.IsServer && WanJoins.IsJoined(a));
        CheckGossipPool(wanServers.Select(InWan), "other datacenters", reportOnce);
    }

    private static void CheckGossipPool(IEnumerable<Advertisement> members, string others, Report report)
    {
        if (!members.Any(IsLoopback))
            return;
        var known = members.Where(member => member.Address.Length > 0).ToList();
        var allUseLoopback = known.TrueForAll(IsLoopback);
        // If all agents advertise a loopback address, the hosts' addresses show whether there are several machines.
        var twoMachines = known
            .Select(member => member.Agent)
            .Where(agent => agent.Address.Length > 0 && !Address.IsLoopback(agent.Address))
            .DistinctBy(agent => agent.MachineId)
            .Take(2)
            .ToList();
        foreach (var (agent, address, span) in known.Where(IsLoopback))
        {
            var hasRemoteMember = !allUseLoopback || twoMachines.Exists(other => other.MachineId != agent.MachineId);
            if (hasRemoteMember)
                report(
                    span,
                    $"{agent.Name} advertises {address}, so {others} can't reach it.",
                    $"Replace {address} with an address of this host that {others} can reach."
                );
        }
    }

    private static bool IsLoopback(Advertisement member) => Address.IsLoopback(member.Address);

    private static Advertisement InLan(Agent agent) => FindAddress(agent, AdvertisedAddress.SettingOf(agent));

    private static Advertisement InWan(Agent agent) => FindAddress(agent, AdvertisedAddress.WanSettingOf(agent));

    /// <summary>
    /// The address of a setting, or else of the host. Empty for a template. A derived address has the position of the
    /// host's address.
    /// </summary>
    private static Advertisement FindAddress(Agent agent, ScalarValue? setting)
    {
        if (setting is null)
            return new(agent, agent.Address, agent.AddressSpan);
        if (setting.HasPlaceholders || setting.Text.Contains("{{", StringComparison.Ordinal))
            return new(agent, "", setting.Span);
        return new(agent, setting.Text, setting.Span.Exists ? setting.Span : agent.AddressSpan);
    }
}
