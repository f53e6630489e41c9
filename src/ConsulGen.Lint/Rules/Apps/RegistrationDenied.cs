using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><c>vetServiceRegisterWithAuthorizer</c> of agent/acl.go.</remarks>
internal sealed class RegistrationDenied : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Agents.All(agent => agent.Apps.IsEmpty))
            return;
        var effects = topology.Effects;
        var instances = topology.Datacenters.SelectMany(datacenter => effects.Catalog.ListInstances(datacenter.Name));
        foreach (var instance in instances.Where(instance => effects.Rights.DeniesRegistration(instance)))
        {
            var app = instance.App!;
            var user = new ConsulUser(UserKind.App, app.Name);
            report(
                app.Settings.Map("registers").Find(instance.Name)?.KeySpan ?? app.Span,
                $"{user.ToString().Capitalize()} can't register `{instance.Name.Truncate()}`, because its token "
                    + $"lacks `write` on this service.",
                $"Give {user} a policy with this right, in `policies`. `registers` grants nothing.",
                objects: [new(ObjectKind.App, app.Name), new(ObjectKind.Service, instance.Name)]
            );
        }
    }
}
