namespace ConsulGen.Audit;

internal sealed class MemberWithoutAcl : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        var members = (run.Read(datacenter.Members) ?? [])
            .Where(m => m is { IsAlive: true, Tags.Acls: not null })
            .ToList();
        // If ACLs are off everywhere, acl-off reports it.
        if (
            members.Exists(m => m.Tags.Acls != "0")
            || datacenter.Agents.Any(a => a.Settings.Value?["acl.enabled"] == "true")
        )
            run.Report(
                "ACLs are off on some agents. Their own endpoints accept any request, such as one to register a check.",
                "Set `acl.enabled: true` and `acl.default_policy: deny` on them, and restart them.",
                "agents",
                members.Where(m => m.Tags.Acls == "0").Select(m => m.Name)
            );
    }
}
