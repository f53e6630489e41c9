namespace ConsulGen.Audit;

internal sealed class PeeringDown : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (
            var peering in (run.Read(datacenter.Peerings) ?? []).Where(p => p.State is not ("ACTIVE" or "DELETING"))
        )
            run.Report(
                peering.PassingImports is > 0 and { } count
                    ? $"A peering is {peering.State}, but {Quantity.Format(count, "imported service")} still "
                        + $"{(count == 1 ? "looks" : "look")} healthy. DNS returns instances that may be gone."
                    : $"A peering is {peering.State}. No services are imported or exported.",
                "Check the connection to the peer's gRPC port. If it works, establish the peering with a new token.",
                "peerings",
                [peering.Name],
                peering.PassingImports == 0 ? Severity.Warning : Severity.Error
            );
    }
}
