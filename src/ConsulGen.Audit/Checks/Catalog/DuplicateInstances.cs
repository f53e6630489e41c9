using ConsulGen.Core.Text;

namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issue 6294.</remarks>
internal sealed class DuplicateInstances : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        var instances = run.Read(datacenter.SharedInstances ?? new()) ?? [];
        run.Report(
            "Service instances are registered on several nodes, with the same address and port.",
            "Deregister each on all agents but one. Let an application always register with the same agent.",
            "services",
            instances.Select(instance => $"{instance.Service} on {Sentences.List(instance.Nodes)}")
        );
    }
}
