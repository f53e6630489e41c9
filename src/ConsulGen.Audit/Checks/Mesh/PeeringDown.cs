using ConsulGen.Core.Text;

namespace ConsulGen.Audit;

internal sealed class PeeringDown : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var peering in run.Read(datacenter.Peerings) ?? [])
        {
            if (peering is { State: "ACTIVE", StreamStatus: null })
                run.Skip("This version of Consul doesn't tell when a peer last sent something.");
            if (peering.State == "DELETING" || (peering.State == "ACTIVE" && !peering.IsSilent(run.Now)))
                continue;
            var detail = peering.State == "ACTIVE" ? ", but has had no heartbeat or data for more than 5 minutes" : "";
            run.Report(
                peering.PassingImports is > 0 and { } count
                    ? $"A peering is {peering.State}{detail}. {Quantity.Format(count, "imported service")} still "
                        + $"{(count == 1 ? "looks" : "look")} healthy. DNS returns instances that may be gone."
                    : $"A peering is {peering.State}{detail}. No services are imported or exported.",
                "Check the connection to the peer's gRPC port. If it works, establish the peering with a new token.",
                "peerings",
                [peering.Name],
                peering.PassingImports == 0 ? Severity.Warning : Severity.Error
            );
        }
    }
}
