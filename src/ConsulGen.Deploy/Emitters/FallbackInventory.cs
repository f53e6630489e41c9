using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Deploy;

/// <summary><c>deploy/inventory.yml</c>: an Ansible inventory for teams that have none.</summary>
internal static class FallbackInventory
{
    public static string Write(List<Host> hosts)
    {
        var machines = hosts.GroupBy(h => h.MachineId).ToList();
        var hostsByName = hosts.ToLookup(h => h.Name);

        // The playbook reaches a removed host with the variables of `all`, so the most common user is set there. If a
        // host has no user, none is set, because that host would inherit it.
        var mostCommonUser = hosts.CountBy(h => h.SshUser ?? "").MaxBy(users => users.Value).Key;
        var user = hosts.Any(h => h.SshUser is null) ? "" : mostCommonUser;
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
