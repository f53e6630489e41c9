using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// agent/config/builder.go of 1.4.0 to 1.21.4: <c>acl_datacenter</c> switches ACLs on, <c>primary_datacenter</c> does
/// not, and <c>acl.enabled</c> is false by default. After that rename an anonymous write went from 403 to 200 (run with
/// 1.10.11).
/// </summary>
internal sealed class AclLoosened : DatacenterRisk
{
    private static readonly ImmutableArray<string> Keys =
    [
        "acl.enabled",
        "primary_datacenter",
        "acl_datacenter",
        "acl.default_policy",
        "acl_default_policy",
        "acl",
    ];

    public override bool CanBeAccepted => false;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var disabling = datacenter.KeptServers.FindKept((old, next) => old.Acl.IsOn && !next.Acl.IsOn);
        if (disabling is not [{ Old: { } before } first, ..])
            return;
        var wasImplied = before.Config.Map("acl").Flag("enabled") is null;
        var cause = wasImplied
            ? " The cause is the switch from `acl_datacenter`, which also turns on ACLs, to `primary_datacenter`, "
                + "which doesn't."
            : "";
        report(
            // Turning ACLs off while the default policy is deny skips a phase.
            wasImplied || before.Acl.DeniesByDefault ? Severity.Error : Severity.Warning,
            first.SpanOf([.. Keys]),
            $"{AgentCount.Describe(disabling, "server")} in {datacenter.Name} will disable ACLs. Anyone who can "
                + $"reach the API will have full access.{cause}",
            wasImplied
                ? "Set `agent.acl.enabled: true` next to `primary_datacenter`."
                : "Keep `acl.enabled: true`. To turn ACLs off, first deploy `default_policy: allow`, "
                    + "and accept the risk `protection-removed`.",
            disabling.Select(a => a.Name)
        );
    }
}
