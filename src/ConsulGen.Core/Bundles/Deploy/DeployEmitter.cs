using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The playbook with its engine. Their source is <c>src/ConsulGen.Deploy</c>.</summary>
internal sealed class PlaybookEmitter : ITopologyEmitter
{
    private static readonly Lazy<ImmutableArray<BundleFile>> Playbook = new(() =>
        [
            .. from name in Resources.List("deploy/")
            select new BundleFile("deploy/" + name, new Content(Resources.Bytes("deploy/" + name))),
        ]
    );

    public IEnumerable<BundleFile> Emit(Topology topology) =>
        topology.IsDeployable ? [.. Playbook.Value, new("deploy/.gitignore", "__pycache__/\n")] : [];
}

/// <summary>The data that the engine reads.</summary>
internal sealed class DeployEmitter : ITopologyEmitter
{
    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        if (topology.IsDeployable)
            yield return new("deploy/contract.json", ContractWriter.Write(topology));
        if (topology.SshHosts.Any())
            yield return new("deploy/inventory.yml", FallbackInventory.Write([.. topology.SshHosts]));
    }
}

/// <summary><c>deploy/inventory.yml</c>: an Ansible inventory for teams that have none.</summary>
internal static class FallbackInventory
{
    public static string Write(List<Host> hosts)
    {
        var machines = hosts.GroupBy(h => h.MachineId).ToList();
        var hostsByName = hosts.ToLookup(h => h.Name);
        // The playbook reaches a removed host by its address, with the variables of `all`.
        var user = hosts.CountBy(h => h.SshUser ?? "").MaxBy(users => users.Value).Key;
        user = hosts.Any(h => h.SshUser is null) ? "" : user;
        var all = MapValue.InOrder([
            .. user.Length > 0 ? [("vars", Variables(("ansible_user", user)))] : Array.Empty<(string, Value)>(),
            ("hosts", MapValue.InOrder(machines.Select(machine => (NameOf(machine), (Value)VariablesOf(machine))))),
        ]);
        return YamlWriter.Write(MapValue.InOrder(("all", all)), GeneratedComment.Text).ToString();

        string NameOf(IEnumerable<Host> machine)
        {
            var host = machine.First();
            var isTaken = host.Name is "all" or "ungrouped" or "localhost" || hostsByName[host.Name].Skip(1).Any();
            return machine.Select(h => h.AnsibleName).FirstOrDefault(n => n is not null)
                ?? (isTaken ? $"{host.Name}.{host.Datacenter}" : host.Name);
        }

        MapValue VariablesOf(IEnumerable<Host> machine)
        {
            var host = machine.First();
            return Variables(
                ("ansible_host", host.SshHost ?? host.Address),
                ("ansible_user", host.SshUser == user ? null : host.SshUser)
            );
        }
    }

    private static MapValue Variables(params IEnumerable<(string Name, string? Text)> variables) =>
        MapValue.InOrder(
            variables.Where(v => v.Text is not null).Select(v => (v.Name, (Value)ScalarValue.From(v.Text!)))
        );
}
