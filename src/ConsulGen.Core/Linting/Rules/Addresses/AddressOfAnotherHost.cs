using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Topologies;
using ConsulGen.Core.Values;

namespace ConsulGen.Core.Linting.Rules.Addresses;

internal sealed class AddressOfAnotherHost()
    : LintRule("address-of-another-host", Severity.Error, "An agent uses the address of another host")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            // Datacenters can use the same private addresses.
            var owners = new Dictionary<string, Agent>(datacenter.Agents.Length, StringComparer.Ordinal);
            foreach (var agent in datacenter.Agents)
                if (agent.Address.Length > 0)
                    owners.TryAdd(agent.Address, agent);
            foreach (var agent in datacenter.Agents)
            {
                CheckAddress(agent, "advertise_addr", agent.Config["advertise_addr"]);
                foreach (var (key, setting) in Listening.SettingsOf(agent))
                    CheckAddress(agent, key, setting);
            }

            void CheckAddress(Agent agent, string key, Value? value)
            {
                // Derived addresses are the host's own.
                if (value is not ScalarValue { Text: var text } || text == agent.Address)
                    return;
                foreach (var part in text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Address.Canonical))
                    if (owners.TryGetValue(part, out var owner) && owner.MachineId != agent.MachineId)
                        report(
                            agent.PlaceOf(value),
                            $"`{key}` is {part} on {agent.Name}, but this address belongs to {owner.Name}. "
                                + (
                                    key == "advertise_addr"
                                        ? $"Other agents contact {owner.Name} instead of {agent.Name}."
                                        : $"Consul can't listen on it, and refuses to start."
                                ),
                            $"Write `\"${{address}}\"`, which ConsulGen replaces with each host's own address. Or "
                                + $"remove `{key}`."
                        );
            }
        }
    }
}
