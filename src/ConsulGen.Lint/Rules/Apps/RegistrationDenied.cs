using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><c>vetServiceRegisterWithAuthorizer</c> of agent/acl.go.</remarks>
internal sealed class RegistrationDenied : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents)
            foreach (var app in agent.Apps.Where(app => !app.Settings.Map("registers").IsEmpty))
                if (topology.Effects.Rights.FindForApp(agent, app) is { HasUnknownRights: false } holder)
                    Check(app, holder, report);
    }

    private static void Check(App app, TokenHolder holder, Report report)
    {
        foreach (var (service, span, _) in app.Settings.Map("registers").Entries)
            if (holder.Rights.GetAccess(new AclResource("service", service)) != Access.Write)
                report(
                    span,
                    $"{holder.User.ToString().Capitalize()} can't register `{service.Truncate()}`, because its token "
                        + $"lacks `write` on this service.",
                    $"Give {holder.User} a policy with this right, in `policies`. `registers` grants nothing."
                );
    }
}
