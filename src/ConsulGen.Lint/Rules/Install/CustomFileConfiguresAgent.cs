using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Consul reads a directory's .hcl and .json files, but no subdirectory: agent/config/builder.go.</remarks>
internal sealed class CustomFileConfiguresAgent : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var host in topology.Hosts)
            foreach (var file in host.CustomFiles.Where(file => Path.GetExtension(file.Path) is ".hcl" or ".json"))
            {
                var directory = PortablePath.Normalize(file.Path + "/..");
                var agents = topology.MachineOf(host).Hosts.OfType<Agent>();
                if (agents.Any(agent => PortablePath.Normalize(agent.Install.ConfigDir) == directory))
                    report(
                        file.Block["dest"]?.Span ?? file.Span,
                        $"Consul loads this file from {directory}, but ConsulGen can't check its settings.",
                        "Move its settings to `agent`, and its services to `services`. If it isn't for Consul, choose "
                            + "another directory."
                    );
            }
    }
}
