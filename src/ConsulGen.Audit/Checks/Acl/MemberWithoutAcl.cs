namespace ConsulGen.Audit;

internal sealed class MemberWithoutAcl : AuditCheck
{
    /// <summary>The value of the gossip tag <c>acls</c> on an agent without ACLs.</summary>
    private const string AclsOff = "0";

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        var members = (run.Read(datacenter.Members) ?? [])
            .Where(m => m is { IsAlive: true, Tags.Acls: not null })
            .ToList();
        var someAgentHasAcls = members.Exists(member => member.Tags.Acls != AclsOff)
            || datacenter.Agents.Any(agent => agent.Settings.Value?["acl.enabled"] == "true");
        // If ACLs are off everywhere, acl-off reports it.
        if (!someAgentHasAcls)
            return;
        foreach (var role in members.Where(member => member.Tags.Acls == AclsOff).GroupBy(member => member.IsServer))
            run.Report(
                role.Key
                    ? "ACLs are off on some servers. They accept any request, also one to change the cluster's data."
                    : "ACLs are off on some agents. Their own endpoints accept any request, such as one to register a "
                        + "check.",
                "Set `acl.enabled: true` and `acl.default_policy: deny` on them, and restart them.",
                "agents",
                role.Select(member => member.Name)
            );
    }
}
